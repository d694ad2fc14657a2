package io.siterecovery.failover.core.status;

/**
 * A volume that holds the data from before a VM's PVC was deleted and created again.
 *
 * @param volume the PersistentVolume, which is still reserved for the deleted PVC
 * @param site where that PersistentVolume is
 */
public record ReplacedDisk(String vm, String pvc, String volume, String site) {}
