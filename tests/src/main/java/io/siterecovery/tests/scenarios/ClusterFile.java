package io.siterecovery.tests.scenarios;

import io.siterecovery.model.crd.Names;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.YamlMap;
import io.siterecovery.pgctl.guest.TestGuest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The file of {@code bin/scenarios --clusters}. Its commands cut power, so a misspelled field is an
 * error.
 *
 * @param folder in which the commands run
 * @param image fills the disks
 * @param limit for each wait
 */
record ClusterFile(
    Path folder,
    String deployment,
    String namespace,
    Clusters.Kubeconfigs kubeconfigs,
    Map<Command, String> commands,
    List<TestVm> vms,
    String image,
    Duration limit) {

  enum Command {
    SITE_OFF("siteOff"),
    SITE_ON("siteOn"),
    NODE_OFF("nodeOff"),
    NODE_ON("nodeOn"),
    CUT_LINK("cutLink"),
    RESTORE_LINK("restoreLink"),
    ISOLATE_SITE("isolateSite"),
    RECONNECT_SITE("reconnectSite"),
    DRBD_STATUS("drbdStatus"),
    COMPARE_REPLICAS("compareReplicas");

    private final String field;

    Command(String field) {
      this.field = field;
    }

    String field() {
      return field;
    }
  }

  private static final int DEFAULT_SECONDS = 900;
  private static final int MIN_SECONDS = 10;
  private static final int MAX_SECONDS = 86_400;
  private static final int MAX_VMS = 16;

  /** Leaves room for the prefix, and for the suffixes of pods and Failovers. */
  private static final int MAX_NAME_LENGTH = 22;

  private static final String EXPECTED =
      "expected the fields deployment, namespace, kubeconfigs and vms; see docs/guides/own-hardware.md";

  /**
   * @throws Failure with the line, the cause and the fix
   */
  static ClusterFile read(Path file) {
    YamlMap root =
        YamlMap.read(file, EXPECTED)
            .orElseThrow(() -> Failure.configuration(file + " is empty: " + EXPECTED));
    allow(
        root,
        List.of(
            "deployment",
            "namespace",
            "kubeconfigs",
            "commands",
            "vms",
            "image",
            "timeoutSeconds"));
    Map<Command, String> commands = commands(root);
    return new ClusterFile(
        root.resolve(".").normalize(),
        name(root, "deployment", "the file"),
        name(root, "namespace", "the file"),
        kubeconfigs(root),
        commands,
        vms(root, commands),
        Objects.requireNonNullElse(root.text("image"), TestGuest.DEFAULT_IMAGE),
        limit(root));
  }

  private static Clusters.Kubeconfigs kubeconfigs(YamlMap root) {
    YamlMap files =
        map(root, "kubeconfigs", List.of("primary", "dr", "quorum"))
            .orElseThrow(() ->
                root.refused(
                    "kubeconfigs",
                    "the file has no kubeconfigs. Add them, with the fields primary, dr and quorum"));
    return new Clusters.Kubeconfigs(
        path(files, "primary"), path(files, "dr"), path(files, "quorum"));
  }

  private static Path path(YamlMap files, String role) {
    String text = files.required(role, "kubeconfigs");
    String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
    Path path = files.resolve(text.startsWith("~/") ? home + text.substring(1) : text);
    if (!Files.isRegularFile(path)) {
      throw files.refused(
          role,
          "the kubeconfig %s does not exist. A relative path starts at this file's directory"
              .formatted(path));
    }
    return path;
  }

  private static Map<Command, String> commands(YamlMap root) {
    Map<Command, String> commands = new EnumMap<>(Command.class);
    map(root, "commands", Stream.of(Command.values()).map(Command::field).toList())
        .ifPresent(given -> {
          for (Command command : Command.values()) {
            Optional.ofNullable(given.text(command.field()))
                .ifPresent(text -> commands.put(command, text));
          }
          pair(given, Command.SITE_OFF, Command.SITE_ON);
          pair(given, Command.NODE_OFF, Command.NODE_ON);
          pair(given, Command.CUT_LINK, Command.RESTORE_LINK);
          pair(given, Command.ISOLATE_SITE, Command.RECONNECT_SITE);
        });
    return commands;
  }

  private static void pair(YamlMap given, Command breaks, Command repairs) {
    boolean canBreak = given.text(breaks.field()) != null;
    if (canBreak != (given.text(repairs.field()) != null)) {
      throw given.refused(
          (canBreak ? breaks : repairs).field(),
          "%s and %s belong together. Add %s"
              .formatted(breaks.field(), repairs.field(), (canBreak ? repairs : breaks).field()));
    }
  }

  private static List<TestVm> vms(YamlMap root, Map<Command, String> commands) {
    List<YamlMap> entries = root.maps("vms");
    if (entries.isEmpty() || entries.size() > MAX_VMS || entries.size() < root.size("vms")) {
      throw root.refused(
          "vms",
          "vms must list 1 to %d entries, each with the fields name, storageClass and layout"
              .formatted(MAX_VMS));
    }
    List<TestVm> vms = new ArrayList<>();
    for (YamlMap entry : entries) {
      TestVm vm = vm(entry);
      if (vms.stream().anyMatch(other -> other.name().equals(vm.name()))) {
        throw entry.refused("name", "two VMs have this name. Rename one");
      }
      if (vm.diskless() && !commands.containsKey(Command.DRBD_STATUS)) {
        throw entry.refused(
            "node", "only DRBD can confirm that a node is diskless. Add commands.drbdStatus");
      }
      vms.add(vm);
    }
    return List.copyOf(vms);
  }

  private static TestVm vm(YamlMap entry) {
    allow(
        entry,
        List.of(
            "name",
            "storageClass",
            "layout",
            "volumeMode",
            "accessMode",
            "size",
            "node",
            "linuxImage"));
    String name = name(entry, "name", "the VM");
    if (name.length() > MAX_NAME_LENGTH) {
      throw entry.refused(
          "name", "name has more than %d characters. Shorten it".formatted(MAX_NAME_LENGTH));
    }
    entry.required("layout", "the VM");
    List<String> layouts = Stream.of(TestVm.Storage.values()).map(TestVm.Storage::label).toList();
    var storage =
        List.of(TestVm.Storage.values()).get(layouts.indexOf(choice(entry, "layout", layouts)));
    String size = Objects.requireNonNullElse(entry.text("size"), "64Mi");
    if (!size.matches("[1-9]\\d{1,5}Mi?|[1-9]\\d{0,3}Gi?")) {
      throw entry.refused("size", "size must be 10Mi or more, such as 64Mi or 1Gi");
    }
    var disk =
        new TestGuest.Disk(
            entry.required("storageClass", "the VM"),
            choice(entry, "volumeMode", List.of("Block", "Filesystem")).equals("Block"),
            choice(entry, "accessMode", List.of("ReadWriteOnce", "ReadWriteMany")),
            size);
    boolean diskless = choice(entry, "node", List.of("any", "diskless")).equals("diskless");
    TestVm vm =
        new TestVm(
            TestVm.PREFIX + name,
            storage,
            disk,
            diskless,
            Optional.ofNullable(entry.text("linuxImage")));
    if (vm.isShared() && (!disk.block() || vm.usesOperator())) {
      throw entry.refused(
          "accessMode",
          "ReadWriteMany is supported only for Block volumes of LINSTOR. Remove accessMode");
    }
    if (diskless && vm.usesOperator()) {
      throw entry.refused("node", "the DRBD Operator has no diskless nodes. Remove node");
    }
    vm.linuxImage().ifPresent(image -> checkLinux(entry, vm, image));
    return vm;
  }

  private static void checkLinux(YamlMap entry, TestVm vm, String image) {
    if (!image.matches("https?://\\S+")) {
      throw entry.refused(
          "linuxImage",
          "linuxImage is %s; it must be an HTTP or HTTPS URL".formatted(Failure.quoted(image)));
    }
    if (vm.storage() != TestVm.Storage.TWO_SITES || vm.diskless()) {
      throw entry.refused(
          "linuxImage",
          "the Linux guest needs the layout two-sites, on any node. Change the VM, or remove linuxImage");
    }
    if (vm.disk().size().matches("([1-5]\\d|6[0-3])Mi?")) {
      throw entry.refused("size", "the Linux guest needs a size of 64Mi or more");
    }
  }

  private static Duration limit(YamlMap root) {
    String text = Objects.requireNonNullElse(root.text("timeoutSeconds"), "" + DEFAULT_SECONDS);
    int seconds = text.matches("\\d{1,6}") ? Integer.parseInt(text) : 0;
    if (seconds < MIN_SECONDS || seconds > MAX_SECONDS) {
      throw root.refused(
          "timeoutSeconds",
          "timeoutSeconds is %s; it must be a number from %d to %d"
              .formatted(Failure.quoted(text), MIN_SECONDS, MAX_SECONDS));
    }
    return Duration.ofSeconds(seconds);
  }

  private static String name(YamlMap map, String field, String of) {
    String name = map.required(field, of);
    if (!name.matches(Names.LABEL)) {
      throw map.refused(
          field,
          "%s is %s; it must consist of lowercase letters, digits and '-'"
              .formatted(field, Failure.quoted(name)));
    }
    return name;
  }

  /** The first choice is the default. */
  private static String choice(YamlMap map, String field, List<String> choices) {
    String text = Objects.requireNonNullElse(map.text(field), choices.getFirst());
    if (!choices.contains(text)) {
      throw map.refused(
          field,
          "%s is %s; it must be one of %s"
              .formatted(field, Failure.quoted(text), String.join(", ", choices)));
    }
    return text;
  }

  private static Optional<YamlMap> map(YamlMap parent, String field, List<String> fields) {
    Optional<YamlMap> map = parent.map(field);
    if (map.isEmpty() && parent.has(field)) {
      throw parent.refused(
          field, "%s must be a map with the fields %s".formatted(field, String.join(", ", fields)));
    }
    map.ifPresent(found -> allow(found, fields));
    return map;
  }

  private static void allow(YamlMap map, List<String> fields) {
    List<String> keys = map.keys();
    for (String key : keys) {
      if (!fields.contains(key)) {
        throw map.refused(
            key,
            "unknown field %s. Check the indentation, or use one of %s"
                .formatted(Failure.quoted(key), String.join(", ", fields)));
      }
      if (Collections.frequency(keys, key) > 1) {
        throw map.refused(key, key + " is set twice. Remove one of them");
      }
    }
  }
}
