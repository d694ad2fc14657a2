package io.siterecovery.common.linstor;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.regex.Pattern;

/** A storage pool of a node, from {@code /v1/view/storage-pools}. */
public record Pool(
    String node,
    String name,
    boolean diskless,
    boolean takesSnapshots,
    long freeKib,
    long totalKib,
    Optional<PoolSpace.Thin> thin,
    List<String> errors) {

  private static final String VOLUME = "StorDriver/StorPoolName";

  /** The column of {@code lvs} as it was printed, which the satellite renews with each request. */
  private static final String METADATA_USED = "StorDriver/internal/lvmthin/thinPoolMetadataPercent";

  /** The name goes into a command that an administrator runs. */
  private static final Pattern LVM_NAME = Pattern.compile("\\w[\\w+.-]*/[\\w+.-]+");

  private static final Pattern PERCENT = Pattern.compile("\\d{1,3}([.,]\\d+)?");

  public static Pool of(JsonNode pool) {
    String kind = pool.path("provider_kind").asText();
    return new Pool(
        pool.path("node_name").asText(),
        pool.path("storage_pool_name").asText(),
        kind.equals("DISKLESS"),
        pool.path("supports_snapshots").asBoolean(),
        pool.path("free_capacity").asLong(Long.MAX_VALUE),
        pool.path("total_capacity").asLong(),
        kind.equals("LVM_THIN") ? Optional.of(thin(pool.path("props"))) : Optional.empty(),
        Results.errors(pool.path("reports")));
  }

  private static PoolSpace.Thin thin(JsonNode properties) {
    String volume = properties.path(VOLUME).asText();
    String used = properties.path(METADATA_USED).asText().strip();
    return new PoolSpace.Thin(
        LVM_NAME.matcher(volume).matches() ? volume : "VOLUME_GROUP/THIN_POOL",
        PERCENT.matcher(used).matches()
            ? OptionalDouble.of(100 - Double.parseDouble(used.replace(',', '.')))
            : OptionalDouble.empty());
  }

  /** As {@code <node>/<pool>}. */
  public String location() {
    return node + "/" + name;
  }

  /** Empty if unknown: an offline node has no capacity, and one that fails to read it has 0. */
  public Optional<PoolSpace> space() {
    return totalKib > 0 && freeKib <= totalKib
        ? Optional.of(new PoolSpace(freeKib, totalKib, thin))
        : Optional.empty();
  }
}
