package io.siterecovery.pgctl.output;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class KubectlCommandsTest {

    @Test
    void a_manifest_becomes_a_command() {
        assertThat(
                        KubectlCommands.toPgctl(
                                "create a new Failover with force: true. To do so, run on cluster2: echo"
                                        + " '{\"kind\":\"Failover\",\"metadata\":{\"namespace\":\"staging\"},"
                                        + "\"spec\":{\"protectionGroup\":\"web-tier\",\"targetCluster\":\"cluster2\","
                                        + "\"failoverType\":\"emergency\",\"force\":true}}'"
                                        + " | kubectl create -f -\nSeen: much"))
                .isEqualTo(
                        "create a new Failover with force: true. To do so, run: pgctl failover web-tier -n"
                                + " staging --to cluster2 --emergency --force\nSeen: much");
    }

    @Test
    void a_manifest_for_the_quorum_cluster_names_the_namespace_of_the_group() {
        assertThat(
                        KubectlCommands.toPgctl(
                                "If cluster1 is lost for good, run on the quorum cluster: echo"
                                        + " '{\"kind\":\"Failover\",\"metadata\":{\"namespace\":\"dr-prod\"},"
                                        + "\"spec\":{\"protectionGroup\":\"web-tier\",\"protectionGroupNamespace\":"
                                        + "\"staging\",\"targetCluster\":\"cluster2\","
                                        + "\"failoverType\":\"emergency\"}}' | kubectl create -f -"))
                .isEqualTo(
                        "If cluster1 is lost for good, run: pgctl failover web-tier -n staging"
                                + " --to cluster2 --emergency");
    }

    @Test
    void a_truncated_manifest_is_omitted() {
        assertThat(
                        KubectlCommands.toPgctl(
                                "force: true. To do so, run on cluster2: echo '{\"apiVersion\":\"siterec…;"
                                        + " no data is lost"))
                .isEqualTo("force: true.; no data is lost");
    }

    @Test
    void a_patch_that_cancels_becomes_a_command() {
        assertThat(
                        KubectlCommands.toPgctl(
                                "To do so, type on the quorum cluster: kubectl patch failover x -n dr-prod --type merge -p"
                                        + " '{\"spec\":{\"cancel\":true}}'"))
                .isEqualTo("To do so, run: pgctl cancel x -n dr-prod");
    }
}
