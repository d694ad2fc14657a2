package io.siterecovery.failover.protection;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceJson;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OrphanedVolumesTest {

    /** Columns: whether a request created it, its generation, its spec, and the result. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    true  | 1 | {"role": "Primary", "sourcePVC": "data"}    | true
                    true  | 1 | {"role": "Secondary"}                       | true
                    false | 1 | {"role": "Primary", "sourcePVC": "data"}    | false
                    true  | 2 | {"role": "Secondary"}                       | false
                    true  | 1 | {"role": "Primary"}                         | false
                    true  | 1 | {"role": "Secondary", "cutover": true}      | false
                    true  | 1 | {"role": "Secondary", "backingPVC": "data"} | false
                    """)
    void only_a_volume_that_was_never_used_may_be_deleted(
            boolean ours, long generation, String spec, boolean deletable)
            throws JsonProcessingException {
        Map<String, String> annotations = ours ? Map.of(ApiGroups.ORIGIN_UID, "gone") : Map.of();
        CustomResourceFact volume =
                new CustomResourceFact(
                        new ObjectMeta("uid", "1", generation, Instant.EPOCH, null, annotations),
                        List.of(),
                        (ObjectNode) ResourceJson.mapper().readTree(spec),
                        JsonNodeFactory.instance.objectNode());
        assertThat(OrphanedVolumes.isOursAndUnused(volume)).isEqualTo(deletable);
    }
}
