package io.siterecovery.failover.groups;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.failover.adapter.GroupObjects;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.group.GroupEffect.WriteStatus;
import io.siterecovery.failover.core.group.GroupReport;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.runtime.ReconcileLoop;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.InvalidGroups;
import io.siterecovery.failover.view.InvalidGroups.Misfit;
import io.siterecovery.failover.view.facts.Change;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Writes the faults of an invalid ProtectionGroup into its status. */
public final class InvalidGroupReports implements Capability {

    private final TenantRuntime runtime;
    private final GroupViews views;
    private final InvalidGroups misfits;
    private final GroupObjects objects;
    private final ReconcileLoop loop;

    public InvalidGroupReports(DeploymentServices services) {
        this.runtime = services.runtime();
        this.views = services.views();
        this.misfits = new InvalidGroups(services.view(), services.tenant());
        this.objects = services.groupObjects();
        this.loop = runtime.loop("misfits", this::report);
    }

    @Override
    public void changed(ChangeBatch batch) {
        if (batch.everything()
                || batch.changes().stream().anyMatch(InvalidGroupReports::mayDefineAGroup)) {
            loop.wake();
        }
    }

    private static boolean mayDefineAGroup(Change change) {
        return switch (change) {
            case Change.Everything _, Change.Namespace _, Change.Wish _ -> true;
            case Change.Group _,
                    Change.Told _,
                    Change.Operation _,
                    Change.Edge _,
                    Change.Test _,
                    Change.Protection _,
                    Change.Running _,
                    Change.Rewritten _,
                    Change.Machines _,
                    Change.Overtaken _,
                    Change.Beats _ ->
                    false;
        };
    }

    @Override
    public void rest() {
        misfits.rest();
    }

    @Override
    public void close() {
        loop.close();
    }

    private Optional<Instant> report() {
        List<Future<?>> running = new ArrayList<>();
        for (Misfit misfit : misfits.all()) {
            // A silent site would delay the others. When it answers, everything is looked at.
            if (misfit.cluster().map(views::known).orElse(true) && !isTold(misfit)) {
                running.add(
                        objects.writeStatus(
                                new GroupId(misfit.namespace(), misfit.name()),
                                new WriteStatus(
                                        misfit.cluster(),
                                        misfit.object().meta().resourceVersion(),
                                        GroupReport.ofMisfit(
                                                misfit.why(),
                                                misfit.object().meta().generation(),
                                                runtime.now()))));
            }
        }
        await(Future.join(running));
        return Optional.empty();
    }

    private static boolean isTold(Misfit misfit) {
        for (JsonNode condition : misfit.object().status().path("conditions")) {
            if (condition.path("type").asText().equals("ValidationFailed")) {
                return condition.path("status").asText().equals("True")
                        && condition.path("message").asText().equals(misfit.why())
                        && condition.path("observedGeneration").asLong()
                                == misfit.object().meta().generation();
            }
        }
        return false;
    }
}
