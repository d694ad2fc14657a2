package io.siterecovery.pgctl.cluster;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.SecretText;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Proxy;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLProtocolException;
import org.jspecify.annotations.Nullable;

/**
 * Requests to one server that speaks the Kubernetes API's language: JSON, bearer tokens or client
 * certificates, and {@code Status} objects for errors.
 */
public final class ApiServer {

    /** Time limit for connecting, because a host without power does not refuse connections. */
    private static final Duration CONNECT = Duration.ofSeconds(5);

    private static final String JSON = "application/json";
    private static final String METADATA_ONLY =
            JSON + ";as=PartialObjectMetadataList;g=meta.k8s.io;v=v1," + JSON;

    /** TLS alerts of a server, or a proxy, that is alive. */
    private static final Pattern CLIENT_CERTIFICATE_REJECTED =
            Pattern.compile("Received fatal alert: (certificate_|bad_certificate|unknown_ca)");

    /** Wider than DNS names, because roles and their bindings have other characters too. */
    private static final Pattern SEGMENT = Pattern.compile("\\w[\\w.:-]*");

    private static final int TOO_MANY_REQUESTS = 429;
    private static final int MOST_ATTEMPTS = 5;
    private static final long MOST_SECONDS = 5;

    private final String name;
    private final ClusterAccess access;
    private final @Nullable TlsSockets sockets;
    private final Duration timeout;

    /**
     * Connects with the first request.
     *
     * @param name that users know the cluster by, for messages
     * @param timeout of one request
     */
    public ApiServer(String name, ClusterAccess access, Duration timeout) {
        this.name = name;
        this.access = access;
        this.timeout = timeout;
        this.sockets = "https".equals(access.server().getScheme()) ? new TlsSockets(access) : null;
    }

    public String name() {
        return name;
    }

    public URI address() {
        return access.server();
    }

    public ClusterAccess access() {
        return access;
    }

    /** Path of all objects of a kind, or of those in one namespace. */
    public static String path(ResourceKind kind, @Nullable String namespace) {
        return (kind.group().isEmpty() ? "/api/" : "/apis/")
                + kind.apiVersion()
                + (namespace == null || !kind.namespaced()
                        ? ""
                        : "/namespaces/" + segment("namespace", namespace))
                + "/"
                + kind.plural();
    }

    public static String path(ResourceKind kind, @Nullable String namespace, String object) {
        return path(kind, namespace) + "/" + segment(kind.kind() + " name", object);
    }

    /**
     * A name as part of a path.
     *
     * @throws Failure if no object can have the name, which could select another path or a query
     */
    public static String segment(String what, String name) {
        if (!SEGMENT.matcher(name).matches()) {
            throw Failure.configuration(
                    "the %s %s is invalid: it must consist of lowercase letters, digits, - and ."
                            .formatted(what, Failure.quoted(name)));
        }
        return name;
    }

    public JsonNode get(String path) {
        return ask("GET", path, null);
    }

    public JsonNode create(String path, JsonNode object) {
        return ask("POST", path, object);
    }

    /** Replaces an object; its resourceVersion must be the latest. */
    public JsonNode replace(String path, JsonNode object) {
        return ask("PUT", path, object);
    }

    public JsonNode delete(String path) {
        return ask("DELETE", path, null);
    }

    /** The name of our user there; empty if the server does not report it. */
    public Optional<String> user() {
        ObjectNode question = JsonNodeFactory.instance.objectNode();
        question.put("apiVersion", "authentication.k8s.io/v1").put("kind", "SelfSubjectReview");
        try {
            JsonNode answer = create("/apis/authentication.k8s.io/v1/selfsubjectreviews", question);
            return Optional.of(answer.at("/status/userInfo/username").asText())
                    .filter(name -> !name.isEmpty());
        } catch (Failure e) {
            return Optional.empty();
        }
    }

    /** The objects of a kind. */
    public List<JsonNode> list(ResourceKind kind, @Nullable String namespace) {
        List<JsonNode> items = new ArrayList<>();
        for (JsonNode item : get(path(kind, namespace)).path("items")) {
            items.add(item);
        }
        return items;
    }

    /** Only the {@code metadata} of each object, which is a small part of a VM. */
    public List<JsonNode> listMetadata(ResourceKind kind, @Nullable String namespace) {
        return ask("GET", path(kind, namespace), null, METADATA_ONLY)
                .path("items")
                .valueStream()
                .map(item -> item.path("metadata"))
                .toList();
    }

    private JsonNode ask(String method, String path, @Nullable JsonNode body) {
        return ask(method, path, body, JSON);
    }

    private JsonNode ask(String method, String path, @Nullable JsonNode body, String accept) {
        try (InputStream answer = send(method, path, body, timeout, accept)) {
            return JsonTrees.read(answer.readAllBytes());
        } catch (JsonProcessingException e) {
            throw new Failure(
                    Failure.Kind.REFUSED,
                    name
                            + " ("
                            + access.server()
                            + ") does not answer in JSON: is it the right address?");
        } catch (IOException e) {
            throw unreachable(e);
        }
    }

    /** Opens a watch. Reads block until there is a change or the watch ends. */
    public InputStream stream(String path, Duration silence) {
        try {
            return send("GET", path, null, silence, JSON);
        } catch (IOException e) {
            throw unreachable(e);
        }
    }

    private InputStream send(
            String method, String path, @Nullable JsonNode body, Duration silence, String accept)
            throws IOException {
        try {
            return request(method, path, body, silence, accept);
        } catch (SSLHandshakeException | SSLProtocolException e) {
            // The request was not sent, because TLS has not begun.
            if (sockets == null || !sockets.offerAll()) {
                throw e;
            }
            return request(method, path, body, silence, accept);
        }
    }

    /** A server with too much work refuses requests unread, and says when to send them again. */
    private InputStream request(
            String method, String path, @Nullable JsonNode body, Duration silence, String accept)
            throws IOException {
        for (int attempt = 1; ; attempt++) {
            HttpURLConnection connection = sendOnce(method, path, body, silence, accept);
            if (connection.getResponseCode() != TOO_MANY_REQUESTS
                    || attempt == MOST_ATTEMPTS
                    || pause(connection) > MOST_SECONDS) {
                return answer(connection, path);
            }
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(pause(connection)));
        }
    }

    /** In seconds; endless if the server names none. */
    private static long pause(HttpURLConnection refused) {
        return refused.getHeaderFieldLong("Retry-After", Long.MAX_VALUE);
    }

    private HttpURLConnection sendOnce(
            String method, String path, @Nullable JsonNode body, Duration silence, String accept)
            throws IOException {
        HttpURLConnection connection = open(method, path, silence, accept);
        if (body != null) {
            connection.setDoOutput(true);
            connection.setRequestProperty("Content-Type", JSON);
            try (var out = connection.getOutputStream()) {
                out.write(body.toString().getBytes(StandardCharsets.UTF_8));
            }
        }
        return connection;
    }

    private HttpURLConnection open(String method, String path, Duration silence, String accept)
            throws IOException {
        URI target = URI.create(access.server() + path);
        HttpURLConnection connection =
                (HttpURLConnection)
                        target.toURL()
                                .openConnection(
                                        Proxies.of(target, access.proxy(), System.getenv()));
        if (connection instanceof HttpsURLConnection https && sockets != null) {
            sockets.use(https);
        }
        connection.setRequestMethod(method);
        connection.setInstanceFollowRedirects(false);
        connection.setConnectTimeout((int) CONNECT.toMillis());
        connection.setReadTimeout((int) silence.toMillis());
        connection.setRequestProperty("Accept", accept);
        connection.setRequestProperty("User-Agent", "pgctl");
        SecretText token = access.credential().token();
        if (token != null) {
            connection.setRequestProperty("Authorization", "Bearer " + token.text());
        } else if (access.credential().basic() != null) {
            connection.setRequestProperty("Authorization", "Basic " + access.credential().basic());
        }
        access.credential()
                .impersonation()
                .forEach(
                        (header, values) ->
                                values.forEach(
                                        value -> connection.addRequestProperty(header, value)));
        return connection;
    }

    private InputStream answer(HttpURLConnection connection, String path) throws IOException {
        int code = connection.getResponseCode();
        if (code < 300) {
            return connection.getInputStream();
        }
        String said = "";
        String pointer = "";
        try (InputStream error = connection.getErrorStream()) {
            if (error != null) {
                JsonNode status = JsonTrees.read(error.readAllBytes());
                // A Status of Kubernetes, or a problem of the onboarding API.
                pointer = status.path("pointer").asText();
                said = status.path("message").asText(problem(status, pointer));
            }
        } catch (JsonProcessingException e) {
            // The answer does not come from the API server. The code is sufficient.
        }
        Failure refusal = refused(code, said, path);
        throw new Failure(refusal.kind(), refusal.sentence(), pointer);
    }

    /** The text of a problem of the onboarding API, beginning with the field that it is about. */
    private static String problem(JsonNode problem, String pointer) {
        String detail = problem.path("detail").asText("");
        String field = pointer.isEmpty() ? "" : Failure.field(pointer);
        StringBuilder text = new StringBuilder(detail.startsWith(field) ? "" : field + ": ");
        text.append(detail);
        problem.path("faults").forEach(fault -> text.append("\n- ").append(fault.asText()));
        return text.toString();
    }

    private Failure refused(int code, String said, String path) {
        return switch (code) {
            case 401 ->
                    new Failure(
                            Failure.Kind.UNAUTHORIZED,
                            name
                                    + " does not accept the credential of the kubeconfig: it has"
                                    + " expired, or belongs to another cluster. Log in again, or"
                                    + " get a new kubeconfig");
            case 403 ->
                    new Failure(
                            Failure.Kind.FORBIDDEN,
                            name
                                    + ": you lack a right: "
                                    + said
                                    + ". The roles for people are in deploy/rbac-people.yaml");
            case 404 ->
                    new Failure(
                            Failure.Kind.NOT_FOUND, name + ": " + or(said, path + " not found"));
            case 409 ->
                    new Failure(
                            said.contains("already exists")
                                    ? Failure.Kind.ALREADY_EXISTS
                                    : Failure.Kind.CONFLICT,
                            name + ": " + or(said, "conflict"));
            case 410 -> new Failure(Failure.Kind.EXPIRED, name + ": " + or(said, "too old"));
            default ->
                    new Failure(
                            Failure.Kind.REFUSED,
                            name + ": " + or(said, "the server answered with " + code));
        };
    }

    private static String or(String said, String otherwise) {
        return said.isEmpty() ? otherwise : said;
    }

    private Failure unreachable(IOException e) {
        if (e instanceof SSLException
                && CLIENT_CERTIFICATE_REJECTED.matcher(String.valueOf(e.getMessage())).find()) {
            return refused(401, "", "");
        }
        String why =
                switch (e) {
                    case SocketTimeoutException _ -> "no answer in time";
                    case NoRouteToHostException _ -> "no route to it";
                    case ConnectException _ -> "connection refused";
                    case UnknownHostException _ -> "its name is unknown here";
                    case SSLException tls when String.valueOf(tls.getMessage()).contains("PKIX") ->
                            "its certificate is not from an authority that the kubeconfig trusts";
                    case SSLException tls -> "TLS: " + tls.getMessage();
                    default -> String.valueOf(e.getMessage());
                };
        Proxy proxy = Proxies.of(access.server(), access.proxy(), System.getenv());
        return new Failure(
                Failure.Kind.UNREACHABLE,
                name
                        + " ("
                        + access.server()
                        + (proxy.address() instanceof InetSocketAddress at
                                ? ", through the proxy " + at.getHostString() + ":" + at.getPort()
                                : "")
                        + ") does not answer: "
                        + why);
    }
}
