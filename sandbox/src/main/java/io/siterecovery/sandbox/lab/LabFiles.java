package io.siterecovery.sandbox.lab;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The kernel, modules and programs that the user supplies for the guests.
 *
 * @param modules by name, each after those that it depends on
 */
public record LabFiles(Path kernel, SequencedMap<String, Path> modules, List<Path> programs) {

  public static final String WHERE_TO_GET =
      """
      The lab needs a directory with files that this project does not include:
        vmlinuz    a Linux kernel for x86-64, from your distribution
        modules/   its modules and those of DRBD 9 for it, uncompressed
        bin/       busybox, and drbdsetup, drbdmeta and drbdadm 9.29 or later
      LINBIT offers DRBD 9 and its tools at https://linbit.com/drbd/
      See docs/internals/lab.md.\
      """;

  private static final List<String> PROGRAMS =
      List.of("busybox", "drbdsetup", "drbdmeta", "drbdadm");

  /** A kernel may have these built in. Modules do not name the algorithms that they need. */
  private static final List<String> DRIVERS =
      List.of("virtio_pci", "virtio_console", "virtio_blk", "virtio_net", "crc32c_generic", "loop");

  /** Kernels come with DRBD 8.4 under the same name. */
  private static final String DRBD = "drbd";

  private static final int MAX_DEPTH = 12;

  /**
   * @throws LabFailure with what is missing, and where to get it
   */
  public static LabFiles in(Path folder) {
    if (!Files.isDirectory(folder)) {
      throw new LabFailure("%s is not a directory.\n%s".formatted(folder, WHERE_TO_GET));
    }
    try {
      return find(folder.toAbsolutePath());
    } catch (IOException | UncheckedIOException e) {
      throw new LabFailure("cannot read %s: %s".formatted(folder, e), e);
    }
  }

  private static LabFiles find(Path folder) throws IOException {
    List<String> missing = new ArrayList<>();
    Stream.concat(Stream.of("vmlinuz"), PROGRAMS.stream().map(name -> "bin/" + name))
        .filter(name -> !Files.isRegularFile(folder.resolve(name)))
        .forEach(missing::add);
    Map<String, Path> all = modulesIn(folder.resolve("modules"));
    SequencedMap<String, Path> modules = new LinkedHashMap<>();
    for (String driver : DRIVERS) {
      if (all.containsKey(driver)) {
        add(driver, all, modules, missing);
      }
    }
    add(DRBD, all, modules, missing);
    add("drbd_transport_tcp", all, modules, missing);
    if (!missing.isEmpty()) {
      throw new LabFailure(
          "%s lacks %s.\n%s"
              .formatted(
                  folder, String.join(", ", missing.stream().distinct().toList()), WHERE_TO_GET));
    }
    return new LabFiles(
        folder.resolve("vmlinuz"),
        modules,
        PROGRAMS.stream().map(folder.resolve("bin")::resolve).toList());
  }

  private static Map<String, Path> modulesIn(Path folder) throws IOException {
    Map<String, Path> all = new HashMap<>();
    if (!Files.isDirectory(folder)) {
      return all;
    }
    try (Stream<Path> files = Files.walk(folder, MAX_DEPTH, FileVisitOption.FOLLOW_LINKS)) {
      for (Path file : files.filter(f -> f.toString().endsWith(".ko")).sorted().toList()) {
        String name = file.getFileName().toString().replace(".ko", "").replace('-', '_');
        if (!name.equals(DRBD) || info(file, "version").orElse("").startsWith("9.")) {
          all.put(name, file);
        }
      }
    }
    return all;
  }

  private static void add(
      String name, Map<String, Path> all, Map<String, Path> ordered, List<String> missing)
      throws IOException {
    // Taking it out ends a cycle of dependencies.
    Path file = all.remove(name);
    if (file == null) {
      if (!ordered.containsKey(name)) {
        missing.add("modules/%s.ko%s".formatted(name, name.equals(DRBD) ? " of DRBD 9" : ""));
      }
      return;
    }
    for (String needed : info(file, "depends").orElse("").split(",", -1)) {
      if (!needed.isEmpty()) {
        add(needed.replace('-', '_'), all, ordered, missing);
      }
    }
    ordered.put(name, file);
  }

  /** A module's {@code .modinfo} section has its properties as {@code key=value} between NULs. */
  private static Optional<String> info(Path module, String key) throws IOException {
    return Pattern.compile("\0" + key + "=([^\0]*)")
        .matcher(Files.readString(module, ISO_8859_1))
        .results()
        .findFirst()
        .map(found -> found.group(1));
  }
}
