package io.siterecovery.platform;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.siterecovery.common.LinstorAddress;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.DnsRegistry;
import io.siterecovery.model.DnsSuffixes;
import io.siterecovery.model.ReplacedSites;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The tenant policy: what the platform allows a deployment to do. It is stored in annotations on
 * the deployment's Namespace, which tenants cannot write.
 *
 * @param allowed address ranges of its API servers; empty: all that are not forbidden for every
 *     deployment
 * @param groups maximum number of groups; empty: no limit. The same holds for the other limits
 * @param platformSite whether one of its clusters may be the one that the platform itself runs on
 * @param platformLinstor whether it may use the platform's LINSTOR controller
 * @param replaced the clusters that it has retired
 */
public record Granted(
    List<AddressRules.Cidr> allowed,
    OptionalInt groups,
    OptionalInt virtualMachines,
    OptionalInt failoversAtOnce,
    OptionalInt eventBytesPerSecond,
    boolean platformSite,
    boolean platformLinstor,
    ReplacedSites replaced,
    Hooks hooks,
    Network network,
    Optional<String> protocol,
    OptionalInt snapshotsPerVm) {

  /**
   * @param resolver the DNS server that is asked whether a name has switched
   * @param namespaceLabels keys of the labels that are copied with a namespace
   */
  public record Network(
      DnsSuffixes dnsSuffixes,
      Optional<InetSocketAddress> resolver,
      boolean createsNamespaces,
      List<String> namespaceLabels,
      DnsRegistry dnsRegistry) {
    public static final Network NONE = read(Map.of());

    private static final int DNS_PORT = 53;

    /** A mistake here grants nothing, and must not keep the deployment from failing over. */
    static Network read(Map<String, String> values) {
      return new Network(
          DnsSuffixes.parse(values.getOrDefault(ApiGroups.DNS_SUFFIXES, "")),
          resolver(values.getOrDefault(ApiGroups.DNS_RESOLVER, "").strip()),
          "true".equals(values.get(ApiGroups.CREATE_NAMESPACES)),
          Stream.of(values.getOrDefault(ApiGroups.NAMESPACE_LABELS, "").split(",", -1))
              .map(String::strip)
              .filter(key -> !key.isEmpty())
              .toList(),
          DnsRegistry.read(values));
    }

    private static Optional<InetSocketAddress> resolver(String text) {
      Matcher parts =
          Pattern.compile("(\\d+(?:\\.\\d+){3}|\\[[0-9a-fA-F:]+])(?::(\\d{1,5}))?").matcher(text);
      try {
        return parts.matches()
            ? Optional.of(
                new InetSocketAddress(
                    InetAddress.ofLiteral(parts.group(1)),
                    parts.group(2) == null ? DNS_PORT : Integer.parseInt(parts.group(2))))
            : Optional.empty();
      } catch (IllegalArgumentException reportedByGroups) {
        return Optional.empty();
      }
    }
  }

  /**
   * @param allowed address ranges that http hooks may call; empty: none
   * @param image replaces the image of http and probe hooks
   */
  public record Hooks(List<AddressRules.Cidr> allowed, Optional<String> image) {
    public static final Hooks NONE = new Hooks(List.of(), Optional.empty());
  }

  public static final Set<String> ANNOTATIONS =
      Set.of(
          ApiGroups.PROTOCOL,
          ApiGroups.ALLOWED_CIDRS,
          ApiGroups.LIMITS,
          ApiGroups.PLATFORM_SITE,
          ApiGroups.PLATFORM_LINSTOR,
          ApiGroups.REPLACED_SITES,
          ApiGroups.HOOK_CIDRS,
          ApiGroups.HOOK_IMAGE,
          ApiGroups.DNS_SUFFIXES,
          ApiGroups.DNS_RESOLVER,
          ApiGroups.DNS_TXT_OWNER_ID,
          ApiGroups.DNS_TXT_PREFIX,
          ApiGroups.CREATE_NAMESPACES,
          ApiGroups.NAMESPACE_LABELS);

  public static final Granted WITHOUT_LIMITS =
      new Granted(
          List.of(),
          OptionalInt.empty(),
          OptionalInt.empty(),
          OptionalInt.empty(),
          OptionalInt.empty());

  public Granted(
      List<AddressRules.Cidr> allowed,
      OptionalInt groups,
      OptionalInt virtualMachines,
      OptionalInt failoversAtOnce,
      OptionalInt eventBytesPerSecond) {
    this(
        allowed,
        groups,
        virtualMachines,
        failoversAtOnce,
        eventBytesPerSecond,
        false,
        true,
        ReplacedSites.NONE,
        Hooks.NONE,
        Network.NONE,
        Optional.empty(),
        OptionalInt.empty());
  }

  /**
   * Reads a deployment's tenant policy.
   *
   * @param annotations of its Namespace
   * @throws IllegalArgumentException naming the annotation that is invalid
   */
  public static Granted read(@Nullable Map<String, String> annotations) {
    Map<String, String> values = annotations == null ? Map.of() : annotations;
    JsonNode limits = limits(values.getOrDefault(ApiGroups.LIMITS, "{}"));
    return new Granted(
        ranges(values, ApiGroups.ALLOWED_CIDRS),
        number(limits, "groups"),
        number(limits, "virtualMachines"),
        number(limits, "failoversAtOnce"),
        number(limits, "eventBytesPerSecond"),
        "true".equals(values.get(ApiGroups.PLATFORM_SITE)),
        LinstorAddress.isGranted(values.get(ApiGroups.PLATFORM_LINSTOR)),
        ReplacedSites.read(values.get(ApiGroups.REPLACED_SITES)),
        new Hooks(
            hookRanges(values),
            Optional.ofNullable(values.get(ApiGroups.HOOK_IMAGE))
                .filter(image -> !image.isBlank())),
        Network.read(values),
        Optional.ofNullable(values.get(ApiGroups.PROTOCOL)),
        number(limits, "snapshotsPerVm"));
  }

  /** Whether the number of groups or VMs is limited. */
  public boolean limited() {
    return groups.isPresent() || virtualMachines.isPresent();
  }

  /** A mistake here grants nothing, and must not keep the deployment from failing over. */
  private static List<AddressRules.Cidr> hookRanges(Map<String, String> values) {
    try {
      return ranges(values, ApiGroups.HOOK_CIDRS);
    } catch (IllegalArgumentException reportedByPlans) {
      return List.of();
    }
  }

  private static List<AddressRules.Cidr> ranges(Map<String, String> values, String annotation) {
    try {
      return Stream.of(values.getOrDefault(annotation, "").split(",", -1))
          .map(String::strip)
          .filter(range -> !range.isEmpty())
          .map(AddressRules.Cidr::parse)
          .toList();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("annotation " + annotation + ": " + e.getMessage(), e);
    }
  }

  /**
   * A mistake here sets no limit, because it must not keep the deployment from failing over. The
   * tenant-manager reports it.
   */
  private static JsonNode limits(String text) {
    try {
      return KubernetesJson.mapper().readTree(text);
    } catch (JsonProcessingException e) {
      return MissingNode.getInstance();
    }
  }

  private static OptionalInt number(JsonNode limits, String name) {
    JsonNode value = limits.path(name);
    return value.canConvertToInt() && value.asInt() >= 0
        ? OptionalInt.of(value.asInt())
        : OptionalInt.empty();
  }
}
