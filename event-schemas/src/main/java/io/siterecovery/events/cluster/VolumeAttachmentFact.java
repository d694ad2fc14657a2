package io.siterecovery.events.cluster;

/** A VolumeAttachment. The volume may be open on that node as long as it exists. */
public record VolumeAttachmentFact(ObjectMeta meta, String volume, String node, boolean attached)
    implements ClusterFact {}
