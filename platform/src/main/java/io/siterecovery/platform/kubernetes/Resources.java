package io.siterecovery.platform.kubernetes;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.GenericKubernetesResourceList;
import io.fabric8.kubernetes.api.model.ListMeta;
import io.fabric8.kubernetes.api.model.ListOptions;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PartialObjectMetadataList;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.NonNamespaceOperation;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.Selector;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The objects of one kind, addressed with fabric8's DSL. Names are encoded here, because fabric8
 * puts them into the URL as they are, and users can write any text into a reference.
 *
 * @param namespace null: all namespaces
 */
record Resources(ResourceKind kind, @Nullable String namespace) {

  /** One page of a list. The token is empty on the last one. */
  record Page(
      List<GenericKubernetesResource> items, String resourceVersion, String continueToken) {}

  /**
   * Whether a name would lead to another path once a server or proxy has decoded it. No object has
   * such a name.
   */
  static boolean leavesSegment(String name) {
    return name.contains("/") || name.contains("%") || name.equals(".") || name.equals("..");
  }

  NonNamespaceOperation<
          GenericKubernetesResource,
          GenericKubernetesResourceList,
          Resource<GenericKubernetesResource>>
      at(KubernetesClient client) {
    var all =
        client.genericKubernetesResources(
            new ResourceDefinitionContext.Builder()
                .withGroup(kind.group())
                .withVersion(kind.version())
                .withKind(kind.kind())
                .withPlural(kind.plural())
                .withNamespaced(kind.namespaced())
                .build());
    if (!kind.namespaced() || namespace == null) {
      return all;
    }
    if (namespace.isEmpty()) {
      // For fabric8, this would mean all namespaces.
      throw new KubernetesFailure(
          KubernetesFailure.Reason.INVALID, 0, "not sent: the namespace is empty");
    }
    return all.inNamespace(encode(namespace));
  }

  /** One object. With only its name, fabric8 would read it before each patch. */
  Resource<GenericKubernetesResource> named(KubernetesClient client, String name) {
    requireName(name);
    ObjectMeta metadata = new ObjectMeta();
    metadata.setName(encode(name));
    return at(client).resource(withMetadata(metadata));
  }

  /** Reads one page of a list. Blocks. */
  Page page(KubernetesClient client, Selector selector, long limit, String continueToken) {
    ListOptions options = new ListOptions();
    options.setLabelSelector(emptyToNull(selector.labels()));
    options.setFieldSelector(emptyToNull(selector.fields()));
    options.setLimit(limit);
    options.setContinue(emptyToNull(continueToken));
    if (selector.metadataOnly()) {
      PartialObjectMetadataList list = at(client).listAsPartialObjectMetadata(options);
      return page(
          orEmpty(list.getItems()).stream().map(item -> withMetadata(item.getMetadata())).toList(),
          list.getMetadata());
    }
    GenericKubernetesResourceList list = at(client).list(options);
    return page(orEmpty(list.getItems()), list.getMetadata());
  }

  private Page page(List<GenericKubernetesResource> items, @Nullable ListMeta metadata) {
    for (GenericKubernetesResource object : items) {
      object.setApiVersion(kind.apiVersion());
      object.setKind(kind.kind());
    }
    ListMeta meta = Objects.requireNonNullElseGet(metadata, ListMeta::new);
    return new Page(
        items,
        Objects.requireNonNullElse(meta.getResourceVersion(), ""),
        Objects.requireNonNullElse(meta.getContinue(), ""));
  }

  /** The path of the collection, for requests that the DSL cannot express. */
  String path() {
    String scope = kind.namespaced() && namespace != null ? "/namespaces/" + encode(namespace) : "";
    String root = kind.group().isEmpty() ? "/api/" : "/apis/";
    return root + kind.apiVersion() + scope + "/" + kind.plural();
  }

  String path(String name) {
    requireName(name);
    return path() + "/" + encode(name);
  }

  private void requireName(String name) {
    if (name.isEmpty() || (kind.namespaced() && emptyToNull(namespace) == null)) {
      throw new IllegalArgumentException("an object needs its name and namespace");
    }
  }

  private static GenericKubernetesResource withMetadata(ObjectMeta metadata) {
    GenericKubernetesResource object = new GenericKubernetesResource();
    object.setMetadata(metadata);
    return object;
  }

  private static <T> List<T> orEmpty(@Nullable List<T> items) {
    return items == null ? List.of() : items;
  }

  private static @Nullable String emptyToNull(@Nullable String text) {
    return text == null || text.isEmpty() ? null : text;
  }

  static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
