package io.siterecovery.failover.core.deletion;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.model.ApiGroups;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProvenanceTest {

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "sealed copy,                          copy-of=old seal=own,                 CREATED",
    "sealed twin of an alias,              alias-of=old seal=own,                CREATED",
    "new copy,                             copy-of=old seal=pending:shop/keys,   UNSEALED",
    "copy of an earlier release,           copy-of=source,                       UNSEALED",
    "the same with another source,         copy-of=old,                          UNVERIFIED",
    "clone or restore of a sealed copy,    copy-of=source seal=other,            FOREIGN",
    "clone of a new copy,                  copy-of=source seal=pending:shop/web, FOREIGN",
    "clone of an adopted object,           copy-of=source seal=adopted:other,    FOREIGN",
    "copy that became the original,        seal=own,                             FOREIGN",
    "object of a user,                     note=x,                               FOREIGN",
    "adopted by an earlier release,        copy-of=source adopt=true,            ADOPTED",
    "adopted and the annotation removed,   copy-of=source seal=adopted:own,      ADOPTED",
  })
  void annotations_alone_prove_nothing(String what, String annotations, Provenance expected) {
    Map<String, String> all = new HashMap<>();
    for (String one : annotations.split(" ", -1)) {
      String[] parts = one.split("=", 2);
      all.put(ApiGroups.PREFIX + parts[0], parts[1]);
    }
    ObjectMeta meta = new ObjectMeta("own", "1", 1, Instant.EPOCH, null, all);

    assertThat(Provenance.of("shop", "keys", meta, "source")).as(what).isEqualTo(expected);
  }

  @Test
  void an_unverified_object_may_come_to_follow_its_source_but_is_never_deleted() {
    assertThat(Provenance.UNVERIFIED.missingSeal("own", false)).isEmpty();
    assertThat(Provenance.UNVERIFIED.missingSeal("own", true)).contains("adopted:own");
    assertThat(Provenance.values())
        .filteredOn(Provenance::mayDelete)
        .containsExactly(Provenance.CREATED, Provenance.UNSEALED);
  }
}
