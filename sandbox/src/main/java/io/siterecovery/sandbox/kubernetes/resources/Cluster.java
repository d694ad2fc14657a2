package io.siterecovery.sandbox.kubernetes.resources;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.sandbox.kubernetes.admission.AdmissionWebhook;
import io.siterecovery.sandbox.kubernetes.admission.MutatingPolicies;
import io.siterecovery.sandbox.kubernetes.admission.ValidatingPolicies;
import io.siterecovery.sandbox.kubernetes.api.ApiCatalog;
import io.siterecovery.sandbox.kubernetes.api.ApiError;
import io.siterecovery.sandbox.kubernetes.api.ApiResource;
import io.siterecovery.sandbox.kubernetes.api.PodLogs;
import io.siterecovery.sandbox.kubernetes.api.ProxiedService;
import io.siterecovery.sandbox.kubernetes.auth.BootstrapRoles;
import io.siterecovery.sandbox.kubernetes.auth.RoleAuthorizer;
import io.siterecovery.sandbox.kubernetes.auth.ServiceAccountTokens;
import io.siterecovery.sandbox.kubernetes.auth.User;
import io.siterecovery.sandbox.kubernetes.json.Json;
import io.siterecovery.sandbox.kubernetes.store.ObjectStore;
import io.siterecovery.sandbox.kubernetes.store.ObjectTable;
import io.siterecovery.sandbox.kubernetes.store.Stored;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/** The state and the components of one cluster. */
public final class Cluster {
  private final ObjectStore store = new ObjectStore();
  private final CustomResources customResources;
  private final ValidatingPolicies policies;
  private final MutatingPolicies mutations;
  private final ObjectTable namespaces;
  private final Writer writer;
  private final Deleter deleter;
  private final Reader reader;
  private final RoleAuthorizer authorizer;
  private final Set<String> refusals = new ConcurrentSkipListSet<>();
  private final ServiceAccountTokens tokens;
  private final TokenRequests tokenRequests;
  private final Map<List<String>, ProxiedService> services = new ConcurrentHashMap<>();

  private final Set<PodPort> forwarded = ConcurrentHashMap.newKeySet();

  private volatile AdmissionWebhook webhook = _ -> {};
  private volatile PodLogs logs =
      (_, _, _) -> {
        throw ApiError.noSuchPath();
      };

  public Cluster() {
    customResources = new CustomResources(store);
    namespaces = store.table("namespaces", List.of("status.phase"));
    authorizer = new RoleAuthorizer(store);
    policies =
        new ValidatingPolicies(
            store,
            store.table("validatingadmissionpolicies.admissionregistration.k8s.io", List.of()),
            store.table(
                "validatingadmissionpolicybindings.admissionregistration.k8s.io", List.of()),
            namespaces,
            this::catalog,
            authorizer);
    mutations =
        new MutatingPolicies(
            store,
            store.table("mutatingadmissionpolicies.admissionregistration.k8s.io", List.of()),
            store.table("mutatingadmissionpolicybindings.admissionregistration.k8s.io", List.of()));
    deleter = new Deleter(this);
    writer = new Writer(this);
    reader = new Reader(this);
    tokens =
        new ServiceAccountTokens(
            store,
            table(served("", "serviceaccounts")),
            table(served("", "pods")),
            table(served("", "nodes")));
    tokenRequests = new TokenRequests(this);
    for (String name : List.of("default", "kube-system", "kube-public", "kube-node-lease")) {
      createNamespace(name);
    }
    for (ObjectNode object : BootstrapRoles.objects()) {
      String kind = Json.text(object, "kind");
      create(served("rbac.authorization.k8s.io", kind.toLowerCase(Locale.ROOT) + "s"), object);
    }
  }

  /** Lets a service handle requests below a path. */
  public void serve(List<String> path, ProxiedService service) {
    services.put(List.copyOf(path), service);
  }

  /** Replaces the cluster's only webhook. */
  public void admitBy(AdmissionWebhook next) {
    webhook = next;
  }

  public void serveLogs(PodLogs kubelets) {
    logs = kubelets;
  }

  public PodLogs logs() {
    return logs;
  }

  AdmissionWebhook webhook() {
    return webhook;
  }

  /** A port of a pod, which is the same port on loopback. */
  public record PodPort(String namespace, String pod, int port) {}

  /** The ports that can be forwarded. */
  public Set<PodPort> forwarded() {
    return forwarded;
  }

  /** Services by their paths. */
  public Map<List<String>, ProxiedService> services() {
    return services;
  }

  public ObjectStore store() {
    return store;
  }

  public Writer writer() {
    return writer;
  }

  public Deleter deleter() {
    return deleter;
  }

  public Reader reader() {
    return reader;
  }

  /** The resources that are served now. */
  public ApiCatalog catalog() {
    return customResources.catalog();
  }

  public ObjectTable table(ApiResource resource) {
    return store.table(resource.table(), resource.selectableFields());
  }

  public @Nullable Stored namespace(String name) {
    return store.get(namespaces, "", name);
  }

  MutatingPolicies mutations() {
    return mutations;
  }

  /** The API server has stopped. Its objects stay, but not its caches. */
  public void dropCaches() {
    policies.restart();
  }

  ValidatingPolicies policies() {
    return policies;
  }

  ObjectTable namespaces() {
    return namespaces;
  }

  public RoleAuthorizer authorizer() {
    return authorizer;
  }

  /** Requests that were refused because of a missing permission, each once. */
  public Set<String> refusals() {
    return refusals;
  }

  public ServiceAccountTokens tokens() {
    return tokens;
  }

  public TokenRequests tokenRequests() {
    return tokenRequests;
  }

  private ApiResource served(String group, String plural) {
    ApiResource resource = catalog().find(group, "v1", plural);
    if (resource == null) {
      throw new IllegalStateException(plural + " are not served");
    }
    return resource;
  }

  private void createNamespace(String name) {
    ObjectNode namespace = Json.object().put("apiVersion", "v1").put("kind", "Namespace");
    namespace.putObject("metadata").put("name", name);
    create(served("", "namespaces"), namespace);
  }

  private void create(ApiResource resource, ObjectNode object) {
    writer.create(
        new Call(User.SYSTEM, resource, "", "", "", false, Call.FieldValidation.Ignore), object);
  }
}
