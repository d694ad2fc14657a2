package io.siterecovery.failover.adapter;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.platform.JsonPatch;
import java.util.ArrayList;
import java.util.List;

/** Adds and removes Site Recovery's finalizer, preserving all others. */
public final class Finalizers {

    private static List<String> with(List<String> all) {
        List<String> more = new ArrayList<>(all);
        more.add(ApiGroups.FINALIZER);
        return more;
    }

    public static List<String> without(List<String> all) {
        return all.stream().filter(f -> !f.equals(ApiGroups.FINALIZER)).toList();
    }

    /**
     * @param version of the object that has these finalizers
     */
    public static JsonPatch patch(String version, List<String> finalizers) {
        return JsonPatch.create().testVersion(version).add("/metadata/finalizers", finalizers);
    }

    /**
     * A merge patch that adds our finalizer to a Failover and marks it as accepted. A restored
     * Failover keeps its annotation, which identifies the original.
     */
    public static ObjectNode addPatch(CustomResourceFact failover) {
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        ObjectNode metadata = patch.putObject("metadata");
        metadata.put("resourceVersion", failover.meta().resourceVersion());
        ArrayNode finalizers = metadata.putArray("finalizers");
        with(failover.finalizers()).forEach(finalizers::add);
        if (!failover.meta().annotations().containsKey(ApiGroups.TAKEN_ON)) {
            metadata.putObject("annotations").put(ApiGroups.TAKEN_ON, failover.meta().uid());
        }
        return patch;
    }

    private Finalizers() {}
}
