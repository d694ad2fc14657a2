package io.siterecovery.pgctl.deployment.verify;

import static io.siterecovery.pgctl.deployment.verify.VerifyWait.failure;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.RbacPermission;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.guest.TestGuest;
import io.siterecovery.pgctl.resource.Zone;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Finds what would make a verification fail, or keep it from cleaning up, before it begins. */
final class VerifyPrerequisites {

  /** What it takes to follow a guest. */
  static final List<RbacPermission> CONSOLE =
      List.of(
          RbacPermission.to("get", ResourceKind.VIRTUAL_MACHINE),
          RbacPermission.to("get", ResourceKind.VIRTUAL_MACHINE_INSTANCE),
          RbacPermission.to("list", ResourceKind.POD),
          RbacPermission.READ_LOGS);

  private static final String[] MANAGE = {"create", "get", "list", "delete"};

  /** Selects the deployment and its clusters. */
  static VerifyRun resolve(Connection clusters, String deployment) {
    ApiServer primary = registered(clusters, Site.Role.PRIMARY);
    ApiServer dr = registered(clusters, Site.Role.DR);
    // Without a quorum cluster, the control plane runs at the DR site.
    ApiServer quorum = clusters.site(Site.Role.QUORUM).map(Site::api).orElse(dr);
    String home = "dr-" + ApiServer.segment("deployment", deployment);
    Zone zone =
        quorum.list(ResourceKind.PROTECTION_ZONE, home).stream()
            .findFirst()
            .map(Zone::new)
            .orElseThrow(() ->
                failure(
                    "deployment %s does not exist on %s. To list the deployments, run: pgctl deployment list"
                        .formatted(deployment, quorum.name())));
    String namespace = clusters.namespace();
    if (!zone.covers(namespace)) {
      throw failure(
          "deployment %s does not manage namespace %s. Set -n to one of: %s"
              .formatted(deployment, namespace, String.join(", ", zone.namespaces())));
    }
    // Deployments that share two clusters can use them in opposite roles.
    boolean swapped = zone.primary().equals(dr.name());
    return new VerifyRun(
        zone,
        quorum,
        swapped ? dr : primary,
        swapped ? primary : dr,
        clusters.settings(),
        namespace,
        VerifyRun.newName());
  }

  private static ApiServer registered(Connection clusters, Site.Role role) {
    return clusters
        .site(role)
        .map(Site::api)
        .orElseThrow(() ->
            Failure.configuration(
                ("a verification needs both sites, but the %s cluster is not configured. Register it"
                        + " with pgctl config add-cluster --role %s, and omit --kubeconfig and --context")
                    .formatted(role.title(), role.value())));
  }

  /** Names all missing permissions at once. */
  static void requirePermissions(VerifyRun run) {
    List<RbacPermission> central = new ArrayList<>();
    VerifyCleanup.REQUESTS.forEach(kind -> central.addAll(RbacPermission.on(kind, MANAGE)));
    central.add(RbacPermission.to("get", ResourceKind.GROUP_OWNERSHIP));
    central.add(RbacPermission.to("list", ResourceKind.DRBD_VOLUME));
    List<RbacPermission> atSite = new ArrayList<>(CONSOLE);
    VerifyCleanup.WORKLOADS.forEach(kind -> atSite.addAll(RbacPermission.on(kind, MANAGE)));
    List<String> missing = new ArrayList<>();
    missing(run.quorum(), run.zone().namespace(), central)
        .ifPresent(what -> missing.add(what + " (the role siterecovery-tenant-admin has these)"));
    for (ApiServer site : run.sites()) {
      missing(site, run.namespace(), atSite)
          .ifPresent(what -> missing.add(what + " (the role edit has these)"));
    }
    if (!missing.isEmpty()) {
      throw failure("you need permission to " + String.join("; and to ", missing));
    }
  }

  static Optional<String> missing(ApiServer api, String namespace, List<RbacPermission> needed) {
    String names =
        needed.stream()
            .distinct()
            .filter(permission -> !permission.isGranted(api, namespace))
            .map(RbacPermission::toString)
            .collect(Collectors.joining(", "));
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of("%s in namespace %s on %s".formatted(names, namespace, api.name()));
  }

  /** Refuses clusters that are known not to be the deployment's sites. */
  static void requireOwnSites(VerifyRun run) {
    for (Site.Role role : List.of(Site.Role.PRIMARY, Site.Role.DR)) {
      ApiServer site = role == Site.Role.PRIMARY ? run.primary() : run.dr();
      String name = run.zone().site(role).orElse("");
      String id = run.zone().clusterId(role);
      boolean byId =
          !id.isEmpty()
              && RbacPermission.to("get", ResourceKind.NAMESPACE).isGranted(site, "kube-system");
      boolean same =
          byId
              ? site.get(ApiServer.path(ResourceKind.NAMESPACE, null, "kube-system"))
                  .at("/metadata/uid")
                  .asText()
                  .equals(id)
              : name.equals(site.name());
      if (!same) {
        throw failure(
            "the %s site of deployment %s is %s, but pgctl is configured with another cluster, %s. Register that site under its name with pgctl config add-cluster"
                .formatted(role.title(), run.zone().deployment(), name, site.name()));
      }
    }
  }

  /** Checks the class, if the user may read it. */
  static void checkClass(VerifyRun run, String name, Consumer<String> warnings) {
    if (!RbacPermission.to("get", ResourceKind.STORAGE_CLASS).isGranted(run.primary(), "")) {
      return;
    }
    JsonNode storageClass =
        run.primary()
            .find(ApiServer.path(ResourceKind.STORAGE_CLASS, null, name))
            .orElseThrow(() ->
                failure(
                    "storage class %s does not exist on %s".formatted(name, run.primary().name())));
    Optional<String> fault =
        run.usesOperator() ? Optional.empty() : VerifyChecks.unreplicated(storageClass);
    if (fault.isPresent()) {
      throw failure(fault.get());
    }
    if (storageClass.path("reclaimPolicy").asText().equals("Retain")) {
      warnings.accept("Storage class " + name + " retains its volumes, so this one will remain");
    }
  }

  /** Lets the API servers apply their admission rules and quotas, without storing anything. */
  static void dryRun(VerifyRun run, TestGuest guest, JsonNode fillPod) {
    for (ApiServer site : run.sites()) {
      dryRun(site, run, ResourceKind.PERSISTENT_VOLUME_CLAIM, guest.pvc());
    }
    dryRun(run.primary(), run, ResourceKind.POD, fillPod);
    dryRun(run.primary(), run, ResourceKind.VIRTUAL_MACHINE, guest.vm());
  }

  private static void dryRun(ApiServer site, VerifyRun run, ResourceKind kind, JsonNode object) {
    try {
      site.create(ApiServer.path(kind, run.namespace()) + "?dryRun=All", object);
    } catch (Failure e) {
      // The user has the permissions, so no role would help.
      throw failure(
          "cannot create a %s: %s"
              .formatted(kind.kind(), e.sentence().replace(ApiServer.ROLE_HINT, "")));
    }
  }

  private VerifyPrerequisites() {}
}
