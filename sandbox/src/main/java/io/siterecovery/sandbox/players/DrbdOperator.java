package io.siterecovery.sandbox.players;

import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.siterecovery.sandbox.players.ResourceDefinition.Options;
import io.siterecovery.sandbox.players.ResourceDefinition.Protocol;
import io.siterecovery.sandbox.players.ResourceDefinition.Quorum;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Simulates the DRBD Operator on both clusters. It reconciles DRBDVolumes by creating their PVCs
 * and DRBD resources, and reports progress.
 */
public final class DrbdOperator implements AutoCloseable {

    /** The driver of volumes whose writes go through DRBD. */
    public static final String DRIVER = "drbd.io";

    /** Storage class of the frontend PVCs. */
    public static final String STORAGE_CLASS = "drbd-frontend";

    /** The driver of ordinary disks, whose volumes exist on one cluster only. */
    public static final String PLAIN_DRIVER = "openshift-storage.rbd.csi.ceph.com";

    static final String RESOURCE = "drbdResource";

    private static final Logger log = LoggerFactory.getLogger(DrbdOperator.class);
    private static final int ROUND_MILLIS = 150;

    private final DrbdWorld drbd;
    private final List<OperatorSite> sites;
    private final List<SnapshotController> snapshots;
    private final Set<String> open = new HashSet<>();
    private final Map<String, String> full = new HashMap<>();
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().daemon().name("drbd-operator").factory());
    private volatile boolean silent;

    private DrbdOperator(DrbdWorld drbd, List<OperatorSite> sites) {
        this.drbd = drbd;
        this.sites = sites;
        this.snapshots =
                sites.stream().map(site -> new SnapshotController(site, drbd.writes())).toList();
    }

    /**
     * Acts until closed.
     *
     * @param kubeconfigs of both clusters
     * @param nodes of both clusters, all known to {@code drbd}
     */
    public static DrbdOperator start(
            DrbdWorld drbd, Map<String, String> kubeconfigs, Map<String, List<String>> nodes) {
        List<OperatorSite> sites =
                kubeconfigs.entrySet().stream()
                        .map(
                                site ->
                                        new OperatorSite(
                                                site.getKey(),
                                                site.getValue(),
                                                nodes.getOrDefault(site.getKey(), List.of())))
                        .toList();
        DrbdOperator operator = new DrbdOperator(drbd, sites);
        operator.install();
        var _ =
                operator.timer.scheduleWithFixedDelay(
                        operator::round, ROUND_MILLIS, ROUND_MILLIS, TimeUnit.MILLISECONDS);
        return operator;
    }

    private void install() {
        try {
            for (SnapshotController controller : snapshots) {
                controller.install();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stops or continues the operator's work and reports. */
    public void silent(boolean on) {
        silent = on;
    }

    /** Whether a cluster has no room for new disks. */
    public void noSpace(String site, boolean on) {
        synchronized (full) {
            if (on) {
                full.put(site, "no space left in the storage pool");
            } else {
                full.remove(site);
            }
        }
    }

    /**
     * The name under which writes to a volume are counted. With DRBD, both clusters share one disk.
     */
    static String contentOf(PersistentVolume volume, String site) {
        return Disk.drbd(volume)
                .map(DrbdOperator::contentOf)
                .orElseGet(() -> site + ":" + volume.getMetadata().getName());
    }

    private static String contentOf(Disk.DrbdVolume volume) {
        return "drbd:" + volume;
    }

    private static String contentOf(String resource) {
        return contentOf(new Disk.DrbdVolume(resource, 0));
    }

    private void round() {
        if (silent) {
            return;
        }
        try {
            Map<OperatorSite, Map<String, ObjectNode>> all = new LinkedHashMap<>();
            Set<String> names = new TreeSet<>();
            for (OperatorSite site : sites) {
                Map<String, ObjectNode> volumes = site.volumes();
                all.put(site, volumes);
                names.addAll(volumes.keySet());
            }
            for (String name : names) {
                Map<OperatorSite, ObjectNode> both = new LinkedHashMap<>();
                all.forEach(
                        (site, volumes) -> {
                            if (volumes.containsKey(name)) {
                                both.put(site, volumes.get(name));
                            }
                        });
                attempt(() -> reconcile(name, both));
            }
            for (int i = 0; i < sites.size(); i++) {
                if (sites.get(i).answers()) {
                    SnapshotController controller = snapshots.get(i);
                    attempt(() -> controller.reconcile(this::contentBelow));
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private interface Work {
        void run() throws IOException, InterruptedException;
    }

    /**
     * Runs one piece of work. A failed one is repeated in the next round, and does not prevent the
     * others.
     */
    private static void attempt(Work work) throws InterruptedException {
        try {
            work.run();
        } catch (IOException | RuntimeException e) {
            log.atDebug()
                    .addKeyValue("reason", e.toString())
                    .log("DRBD Operator reconcile failed; retrying");
        }
    }

    /**
     * The name under which writes to a backing PVC are counted while DRBD uses it; empty otherwise.
     */
    private String contentBelow(String claim) {
        return open.stream()
                .filter(name -> claim.equals(namespace(name) + "/" + backing(name)))
                .findFirst()
                .map(name -> contentOf(resource(name)))
                .orElse("");
    }

    private void reconcile(String name, Map<OperatorSite, ObjectNode> both)
            throws IOException, InterruptedException {
        String resource = resource(name);
        for (var one : both.entrySet()) {
            if (!one.getKey().answers()) {
                continue;
            }
            if (one.getValue().at("/metadata/deletionTimestamp").isTextual()) {
                remove(name, resource, one.getKey(), one.getValue());
                return;
            }
            one.getKey().hold(one.getValue());
        }
        boolean isNew = !drbd.resources().exists(resource);
        if (both.size() < sites.size()
                || (isNew && !sites.stream().allMatch(OperatorSite::answers))) {
            for (var one : both.entrySet()) {
                report(one, Map.of("phase", "Pending", "message", "waits for the other cluster"));
            }
            return;
        }
        for (var one : both.entrySet()) {
            String why;
            synchronized (full) {
                why = full.get(one.getKey().name);
            }
            if (why != null && isNew) {
                report(one, Map.of("phase", "Failed", "message", why));
                return;
            }
        }
        if (isNew) {
            create(name, resource, both);
        }
        follow(name, resource, both);
    }

    private void create(String name, String resource, Map<OperatorSite, ObjectNode> both)
            throws IOException, InterruptedException {
        for (var one : both.entrySet()) {
            ObjectNode spec = (ObjectNode) one.getValue().path("spec");
            one.getKey()
                    .createDisk(
                            namespace(name),
                            backing(name),
                            one.getValue().at("/metadata/labels"),
                            spec,
                            spec.path("storageClassName").asText(),
                            Map.of("driver", PLAIN_DRIVER, "volumeHandle", backing(name)));
            one.getKey()
                    .createDisk(
                            namespace(name),
                            frontend(name),
                            MissingNode.getInstance(),
                            spec,
                            STORAGE_CLASS,
                            Map.of(
                                    "driver",
                                    DRIVER,
                                    "volumeHandle",
                                    name,
                                    "volumeAttributes",
                                    Map.of(RESOURCE, resource)));
        }
        ObjectNode primary = primary(both).getValue();
        Protocol protocol = Protocol.valueOf(primary.at("/spec/protocol").asText("C"));
        List<String> nodes = both.keySet().stream().map(site -> node(site, name)).toList();
        drbd.resources()
                .create(
                        resource,
                        primary.at("/spec/sizeBytes").asLong(),
                        nodes,
                        new Options(protocol, Quorum.OFF));
        drbd.resources().copyAll(node(primary(both).getKey(), name), resource);
    }

    private void follow(String name, String resource, Map<OperatorSite, ObjectNode> both)
            throws IOException, InterruptedException {
        var primary = primary(both);
        String node = node(primary.getKey(), name);
        long left = drbd.resources().outOfSyncBytes(node, resource);
        boolean connected = drbd.resources().isConnected(node, resource);
        boolean wished = primary.getValue().at("/spec/cutover").asBoolean();
        boolean inUse = isInUse(resource);
        String source = primary.getValue().at("/spec/sourcePVC").asText();
        boolean isAdopted = source.isEmpty();
        boolean isCopied = left == 0 && connected;
        if (wished && !open.contains(name) && (isAdopted || isCopied)) {
            if (!isAdopted) {
                drbd.writes()
                        .copy(
                                primary.getKey().contentOf(namespace(name), source),
                                contentOf(resource));
            }
            open.add(name);
        } else if (!wished && open.contains(name) && !inUse) {
            open.remove(name);
            putAside(name, resource, both.keySet());
        }
        boolean isOpen = open.contains(name);
        String phase = isOpen ? "Ready" : isAdopted || isCopied ? "Synced" : "Syncing";
        for (var one : both.entrySet()) {
            Map<String, Object> status = new LinkedHashMap<>();
            status.put("phase", phase);
            status.put(
                    "message",
                    !connected
                            ? "no connection to "
                                    + one.getValue().at("/spec/peer/endpoint").asText()
                            : isOpen && !wished ? "the frontend claim is in use" : "");
            status.put("drbdResource", resource);
            status.put("frontendPVC", frontend(name));
            status.put("backingPVC", backing(name));
            status.put("nodeName", node(one.getKey(), name));
            boolean usedHere = one.getKey().nodes.stream().anyMatch(n -> drbd.isOpen(n, resource));
            status.put("role", usedHere ? "Primary" : "Secondary");
            status.put(
                    "diskState",
                    drbd.resources()
                            .diskState(node(one.getKey(), name), resource)
                            .orElse("DUnknown"));
            status.put("connection", connected ? "Connected" : "Connecting");
            status.put("outOfSyncBytes", left);
            report(one, status);
        }
    }

    /** Removes DRBD from a disk. The disks below keep the data that was written until then. */
    private void putAside(String name, String resource, Set<OperatorSite> on) {
        for (OperatorSite site : on) {
            String disk = OperatorSite.volumeOf(namespace(name), backing(name));
            drbd.writes().copy(contentOf(resource), site.name + ":" + disk);
        }
    }

    private void remove(String name, String resource, OperatorSite site, ObjectNode volume)
            throws IOException, InterruptedException {
        if (isInUse(resource)) {
            return;
        }
        if (open.remove(name)) {
            putAside(name, resource, Set.copyOf(sites));
        }
        drbd.resources().delete(resource);
        site.deleteDisk(namespace(name), frontend(name));
        if (volume.at("/spec/role").asText().equals("Secondary")) {
            site.deleteDisk(namespace(name), backing(name));
        }
        site.removeFinalizer(volume);
    }

    private boolean isInUse(String resource) {
        return sites.stream()
                .flatMap(site -> site.nodes.stream())
                .anyMatch(node -> drbd.isOpen(node, resource));
    }

    private static Map.Entry<OperatorSite, ObjectNode> primary(Map<OperatorSite, ObjectNode> both) {
        return both.entrySet().stream()
                .filter(one -> one.getValue().at("/spec/role").asText().equals("Primary"))
                .findFirst()
                .orElseGet(() -> both.entrySet().iterator().next());
    }

    private static void report(
            Map.Entry<OperatorSite, ObjectNode> volume, Map<String, Object> words)
            throws IOException, InterruptedException {
        Map<String, Object> status = new LinkedHashMap<>(words);
        status.put("observedGeneration", volume.getValue().at("/metadata/generation").asLong());
        volume.getKey().report(volume.getValue(), status);
    }

    private static String resource(String name) {
        return "drbdvol-" + Integer.toHexString(name.hashCode());
    }

    private static String node(OperatorSite site, String name) {
        return site.nodes.get(Math.floorMod(name.hashCode(), site.nodes.size()));
    }

    private static String namespace(String name) {
        return name.substring(0, name.indexOf('/'));
    }

    private static String frontend(String name) {
        return name.substring(name.indexOf('/') + 1) + "-drbd";
    }

    private static String backing(String name) {
        return name.substring(name.indexOf('/') + 1) + "-backing";
    }

    @Override
    public void close() {
        timer.shutdownNow();
        sites.forEach(OperatorSite::close);
    }
}
