package io.siterecovery.sandbox.lab;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/** The root file system of the guests, as a cpio archive in the "newc" format. */
final class Initramfs {

  private static final int FOLDER = 0x4000 | 0x1ed;
  private static final int EXECUTABLE = 0x8000 | 0x1ed;
  private static final Pattern LIBRARY = Pattern.compile("(/\\S+) \\(0x");

  /** Without this, drbdadm reports each node to LINBIT. */
  private static final String DRBD_CONF =
      "global { usage-count no; cmd-timeout-short 60; }\ninclude \"drbd.d/*.res\";\n";

  private final ByteArrayOutputStream archive = new ByteArrayOutputStream();
  private final Set<String> names = new HashSet<>();

  private Initramfs() {}

  static byte[] of(LabFiles files, String secret) throws IOException {
    var root = new Initramfs();
    List.of("dev", "proc", "sys", "tmp", "var/lib/drbd", "var/lock", "var/run/drbd", "etc/drbd.d")
        .forEach(root::folder);
    for (String script : List.of("init", "serve")) {
      try (InputStream text =
          Objects.requireNonNull(Initramfs.class.getResourceAsStream("/lab/" + script + ".sh"))) {
        root.file(script, text.readAllBytes());
      }
    }
    root.file("secret", (secret + "\n").getBytes(UTF_8));
    root.file("etc/drbd.conf", DRBD_CONF.getBytes(UTF_8));
    var request = new StringBuilder();
    for (Map.Entry<String, Path> module : files.modules().entrySet()) {
      root.file("modules/" + module.getKey() + ".ko", Files.readAllBytes(module.getValue()));
      // No handlers are configured, but their calls must appear in events2.
      request
          .append(module.getKey())
          .append(module.getKey().equals("drbd") ? " usermode_helper=/bin/true\n" : "\n");
    }
    root.file("modules/order", request.toString().getBytes(UTF_8));
    for (Path program : files.programs()) {
      root.file("bin/" + program.getFileName(), Files.readAllBytes(program));
      for (String library : libraries(program)) {
        root.file(library.substring(1), Files.readAllBytes(Path.of(library)));
      }
    }
    root.entry("TRAILER!!!", 0, new byte[0]);
    return root.archive.toByteArray();
  }

  /** The shared libraries of this machine that a program needs; none for a static one. */
  private static List<String> libraries(Path program) throws IOException {
    Process ldd = new ProcessBuilder("ldd", program.toString()).redirectErrorStream(true).start();
    String listed = new String(ldd.getInputStream().readAllBytes(), UTF_8);
    if (listed.contains("not found")) {
      throw new LabFailure(
          "%s needs libraries that this machine lacks. Install them:\n%s"
              .formatted(program, listed.stripTrailing()));
    }
    return LIBRARY.matcher(listed).results().map(found -> found.group(1)).toList();
  }

  private void folder(String name) {
    file(name, FOLDER, new byte[0]);
  }

  private void file(String name, byte[] content) {
    file(name, EXECUTABLE, content);
  }

  private void file(String name, int mode, byte[] content) {
    if (names.add(name)) {
      if (name.contains("/")) {
        folder(name.substring(0, name.lastIndexOf('/')));
      }
      entry(name, mode, content);
    }
  }

  private void entry(String name, int mode, byte[] content) {
    byte[] path = (name + "\0").getBytes(UTF_8);
    var header = new StringBuilder("070701");
    // inode, mode, uid, gid, links, time, size, four device numbers, size of the name, checksum
    for (int field :
        new int[] {names.size(), mode, 0, 0, 1, 0, content.length, 0, 0, 0, 0, path.length, 0}) {
      header.append("%08x".formatted(field));
    }
    archive.writeBytes(header.toString().getBytes(UTF_8));
    padded(path);
    padded(content);
  }

  private void padded(byte[] bytes) {
    archive.writeBytes(bytes);
    archive.writeBytes(new byte[-archive.size() & 3]);
  }
}
