package io.siterecovery.events.cluster;

/**
 * The last observed state of one object on one cluster, reduced to the fields that decisions need.
 */
public sealed interface ClusterFact
    permits VirtualMachineFact,
        VirtualMachineInstanceFact,
        LauncherPodFact,
        PersistentVolumeClaimFact,
        PersistentVolumeFact,
        StorageClassFact,
        NodeFact,
        VolumeAttachmentFact,
        FenceFact,
        ConfigurationFact,
        CustomResourceFact,
        ReachabilityFact {}
