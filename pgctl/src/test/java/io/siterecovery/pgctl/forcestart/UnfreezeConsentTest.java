package io.siterecovery.pgctl.forcestart;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.FakeClusters;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The quorum cluster was restored from a backup that is older than the failover to the site two.
 */
class UnfreezeConsentTest {

  @TempDir private Path folder;
  @AutoClose private FakeClusters fake;

  @BeforeEach
  void start() throws IOException {
    fake = new FakeClusters(folder);
    fake.put(
        "three",
        ResourceKind.PROTECTION_ZONE,
        "dr-prod/prod",
        "spec: {primary: {name: one}, dr: {name: two}}");
    fake.put(
        "three",
        ResourceKind.GROUP_OWNERSHIP,
        "dr-prod/shop.db",
        "spec: {namespace: shop, group: db, epoch: 1, holder: {at: one}}");
    fake.put(
        "two",
        ResourceKind.PROTECTION_GROUP,
        "db",
        """
        spec: {virtualMachines: [{name: vm}]}
        status:
          ownershipEpoch: 9
          conditions: [{type: Owned, status: 'False', reason: Frozen}]
        """);
    fake.put(
        "two",
        ResourceKind.VIRTUAL_MACHINE,
        "vm",
        "metadata: {annotations: {%s: prod/shop.db/3/1}}".formatted(ApiGroups.CLAIM));
  }

  @Test
  void yes_is_enough_if_both_sites_were_read() throws Exception {
    assertThat(fake.run(UnfreezeCommand::new, "--yes", "--timeout=1")).isZero();
    assertThat(fake.writes).containsExactly("PUT three groupownerships");
  }

  @Test
  void yes_does_not_confirm_that_an_unreachable_site_has_no_newer_token() throws Exception {
    fake.serve("/one/", HttpExchange::close);
    assertThat(fake.run(UnfreezeCommand::new, "--yes", "--timeout=1")).isOne();
    assertThat(fake.printed()).contains("--accept-loss");
    assertThat(fake.writes).isEmpty();
    assertThat(fake.run(UnfreezeCommand::new, "--accept-loss", "--timeout=1")).isZero();
  }
}
