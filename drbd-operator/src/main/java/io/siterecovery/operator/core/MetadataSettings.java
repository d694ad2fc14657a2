package io.siterecovery.operator.core;

/**
 * How the chart configures new metadata PVCs.
 *
 * @param minBytes the least that is requested, because many drivers refuse small volumes
 * @param storageClass empty for the class of the disk
 */
public record MetadataSettings(long minBytes, String storageClass) {

  public static final MetadataSettings DEFAULT = new MetadataSettings(1L << 30, "");
}
