package io.siterecovery.platform.kubernetes.http;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Selector;
import io.siterecovery.platform.ServiceRequest;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Path and query of a request to the API.
 *
 * @param accept media types of the answer
 */
public record ApiPath(String path, String query, String accept) {

    /**
     * Media types of metadata without content. API servers refuse a list of the first, and a watch
     * with the second.
     */
    private static final String METADATA =
            "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1";

    private static final String METADATA_LIST =
            "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1";

    public static ApiPath of(String path) {
        return new ApiPath(path, "", "application/json");
    }

    static ApiPath service(ServiceRequest request) {
        String[] parts = request.path().split("\\?", 2);
        return new ApiPath(
                "/api/v1/namespaces/%s/services/%s/proxy%s"
                        .formatted(request.namespace(), request.service(), parts[0]),
                parts.length > 1 ? parts[1] : "",
                "application/json");
    }

    ApiPath accepting(String mediaTypes) {
        return new ApiPath(path, query, mediaTypes);
    }

    public static ApiPath collection(ResourceKind kind, @Nullable String namespace) {
        StringBuilder path = new StringBuilder(kind.group().isEmpty() ? "/api/" : "/apis/");
        path.append(kind.apiVersion()).append('/');
        if (kind.namespaced() && namespace != null) {
            path.append("namespaces/").append(encode(namespace)).append('/');
        }
        return of(path.append(kind.plural()).toString());
    }

    public static ApiPath object(ResourceKind kind, @Nullable String namespace, String name) {
        if (name.isEmpty() || (kind.namespaced() && (namespace == null || namespace.isEmpty()))) {
            throw new IllegalArgumentException("an object needs its name and namespace");
        }
        return of(collection(kind, namespace).path + "/" + encode(name));
    }

    /**
     * Whether a name would lead to another path once a server or proxy has decoded it. No object
     * has such a name, but users can write one into a reference.
     */
    public static boolean leavesSegment(String name) {
        return name.contains("/") || name.contains("%") || name.equals(".") || name.equals("..");
    }

    public ApiPath child(String subresource) {
        return new ApiPath(path + "/" + subresource, query, accept);
    }

    public ApiPath with(String parameter, @Nullable String value) {
        if (value == null || value.isEmpty()) {
            return this;
        }
        String added = parameter + "=" + encode(value);
        return new ApiPath(path, query.isEmpty() ? added : query + "&" + added, accept);
    }

    /** Restricts the collection to the selected objects. */
    public ApiPath selecting(Selector selector) {
        ApiPath path =
                with("labelSelector", selector.labels()).with("fieldSelector", selector.fields());
        return selector.metadataOnly() ? path.accepting(METADATA_LIST) : path;
    }

    /** The watch of a collection. */
    ApiPath watching() {
        ApiPath path = with("watch", "true").with("allowWatchBookmarks", "true");
        return accept.equals(METADATA_LIST) ? path.accepting(METADATA) : path;
    }

    @Override
    public String toString() {
        return query.isEmpty() ? path : path + "?" + query;
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
