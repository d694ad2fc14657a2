package io.siterecovery.tenants.api;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.tenants.core.Access;
import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Authenticates and authorizes callers with TokenReview and SubjectAccessReview on the quorum
 * cluster. Allowed results are cached for 60 s and denied ones for 10 s. Confined to one context.
 */
final class Callers {

  private static final Duration ALLOWED_TTL = Duration.ofSeconds(60);
  private static final Duration DENIED_TTL = Duration.ofSeconds(10);
  private static final int CACHE_SIZE = 10_000;
  private static final int MAX_TOKEN = 16 << 10;

  /** A user as the API server describes it. */
  record Caller(String user, String uid, List<String> groups, Map<String, List<String>> extra) {}

  /** Sends a review to the quorum cluster. */
  interface Reviews {
    Future<JsonNode> review(String path, ObjectNode question);
  }

  private record CachedAnswer<T>(T answer, Instant until) {}

  private record AccessCheck(Caller caller, Access.ResourceAttributes question) {}

  private final Reviews quorum;
  private final String audience;
  private final Clock clock;
  private final CallerRateLimiter unknownTokens;
  private final Cache<String, CachedAnswer<Optional<Caller>>> callers = cache();
  private final Cache<AccessCheck, CachedAnswer<Boolean>> rights = cache();

  /**
   * Prepares the reviews.
   *
   * @param audience that tokens must be issued for; empty: the API server's own
   * @param unknownTokens rate limit of unknown tokens for each source address
   */
  Callers(Reviews quorum, String audience, Clock clock, CallerRateLimiter unknownTokens) {
    this.quorum = quorum;
    this.audience = audience;
    this.clock = clock;
    this.unknownTokens = unknownTokens;
  }

  /**
   * The user of a bearer token.
   *
   * @param authorization value of the request's header
   * @param address source address of the request
   * @throws Problem if the token is missing or unknown
   */
  Caller caller(String authorization, String address) {
    String token = authorization.replaceFirst("(?i)^bearer ", "");
    if (token.isEmpty() || token.length() > MAX_TOKEN || token.equals(authorization)) {
      throw new Problem(
          Problem.Kind.UNAUTHENTICATED, "send a bearer token in the Authorization header");
    }
    return cached(
            callers,
            digest(token),
            () -> review(token, network(address)),
            found -> found.isPresent() ? ALLOWED_TTL : DENIED_TTL)
        .orElseThrow(() ->
            new Problem(
                Problem.Kind.UNAUTHENTICATED,
                "the quorum cluster rejected this token; request a new one"));
  }

  boolean isAllowed(Caller caller, Access access, Optional<String> deployment) {
    AccessCheck check = new AccessCheck(caller, access.to(deployment));
    return cached(rights, check, () -> allowed(check), yes -> yes ? ALLOWED_TTL : DENIED_TTL);
  }

  /**
   * Reduces an IPv6 address to its /64 network, since a client of that network can use all its
   * addresses.
   */
  private static String network(String address) {
    return address.replaceFirst("^((?:[0-9a-f]+:){4}).*", "$1");
  }

  /**
   * Reviews a token. Unknown tokens count against a rate limit, because each review loads the
   * quorum cluster.
   */
  private Optional<Caller> review(String token, String network) {
    unknownTokens.acquire(network);
    Optional<Caller> found = review(token);
    if (found.isPresent()) {
      unknownTokens.refund(network);
    }
    return found;
  }

  private Optional<Caller> review(String token) {
    ObjectNode question =
        KubernetesJson.mapper()
            .createObjectNode()
            .put("apiVersion", "authentication.k8s.io/v1")
            .put("kind", "TokenReview");
    ObjectNode spec = question.putObject("spec").put("token", token);
    if (!audience.isEmpty()) {
      spec.putArray("audiences").add(audience);
    }
    JsonNode status =
        await(quorum.review("/apis/authentication.k8s.io/v1/tokenreviews", question))
            .path("status");
    boolean audienceMatches =
        audience.isEmpty() || texts(status.path("audiences")).contains(audience);
    if (!status.path("authenticated").asBoolean() || !audienceMatches) {
      return Optional.empty();
    }
    JsonNode user = status.path("user");
    Map<String, List<String>> extra = new TreeMap<>();
    user.path("extra")
        .properties()
        .forEach(entry -> extra.put(entry.getKey(), texts(entry.getValue())));
    return Optional.of(
        new Caller(
            user.path("username").asText(),
            user.path("uid").asText(),
            texts(user.path("groups")),
            extra));
  }

  private boolean allowed(AccessCheck check) {
    ObjectNode question =
        KubernetesJson.mapper()
            .createObjectNode()
            .put("apiVersion", "authorization.k8s.io/v1")
            .put("kind", "SubjectAccessReview");
    ObjectNode spec =
        question
            .putObject("spec")
            .put("user", check.caller().user())
            .put("uid", check.caller().uid());
    check.caller().groups().forEach(spec.putArray("groups")::add);
    ObjectNode extra = spec.putObject("extra");
    check.caller().extra().forEach((key, values) -> values.forEach(extra.withArray(key)::add));
    Access.ResourceAttributes wanted = check.question();
    ObjectNode attributes =
        spec.putObject("resourceAttributes")
            .put("verb", wanted.verb())
            .put("group", wanted.group())
            .put("resource", wanted.resource());
    if (!wanted.subresource().isEmpty()) {
      attributes.put("subresource", wanted.subresource());
    }
    if (!wanted.namespace().isEmpty()) {
      attributes.put("namespace", wanted.namespace());
    }
    return await(quorum.review("/apis/authorization.k8s.io/v1/subjectaccessreviews", question))
        .at("/status/allowed")
        .asBoolean();
  }

  private <K, T> T cached(
      Cache<K, CachedAnswer<T>> cache, K key, Supplier<T> ask, Function<T, Duration> keep) {
    CachedAnswer<T> known = cache.getIfPresent(key);
    if (known != null && known.until().isAfter(clock.instant())) {
      return known.answer();
    }
    T result = ask.get();
    cache.put(key, new CachedAnswer<>(result, clock.instant().plus(keep.apply(result))));
    return result;
  }

  private static <K, V> Cache<K, V> cache() {
    return Caffeine.newBuilder().maximumSize(CACHE_SIZE).executor(Runnable::run).build();
  }

  private static List<String> texts(JsonNode array) {
    List<String> texts = new ArrayList<>();
    array.forEach(one -> texts.add(one.asText()));
    return List.copyOf(texts);
  }

  /** The key of a cached answer. Tokens themselves are not stored. */
  private static String digest(String token) {
    try {
      MessageDigest sha = MessageDigest.getInstance("SHA-256");
      return HexFormat.of().formatHex(sha.digest(token.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
