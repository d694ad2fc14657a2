package io.siterecovery.failover.core.testfailover;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class MachineCopyTest {

    private static final YAMLMapper YAML = new YAMLMapper();

    @Test
    void a_copy_has_no_identity_and_no_way_into_a_production_network() throws IOException {
        JsonNode copy = MachineCopy.of(read("in"), "dr-test-isolated", "uid-1");
        assertThat(copy).isEqualTo(read("out"));
    }

    @Test
    void a_copy_has_no_access_to_files_of_its_node() throws IOException {
        JsonNode vm =
                YAML.readTree(
                        """
                        spec: {template: {spec: {volumes: [
                          {name: a, hostDisk: {path: /data/a.img, type: Disk}},
                          {name: b, hostDisk: {path: /data/b.img, capacity: 5Gi}}]}}}
                        """);
        assertThat(MachineCopy.of(vm, "test", "uid-1").at("/spec/template/spec/volumes"))
                .isEqualTo(
                        YAML.readTree(
                                "[{name: a, emptyDisk: {capacity: 1Gi}}, {name: b, emptyDisk: {capacity: 5Gi}}]"));
    }

    private static JsonNode read(String name) throws IOException {
        return YAML.readTree(
                MachineCopyTest.class.getResourceAsStream("/machine-copy/" + name + ".yaml"));
    }
}
