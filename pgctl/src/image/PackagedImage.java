import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.lang.constant.ClassDesc;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * Builds the packaged pgctl, which runs on machines without Java: a runtime with only the modules
 * it needs, its libraries, and a class cache for exactly that runtime.
 *
 * <p>Started by Maven as a source file: {@code java PackagedImage.java <libraries> <image> <folder
 * of this file>}.
 */
final class PackagedImage {

  private static final String MAIN = "io.siterecovery.pgctl.Pgctl";
  private static final String TRAINING = "io.siterecovery.pgctl.Training";

  /** The JVM does not cache classes in the formats before Java 6. */
  private static final int FIRST_CACHED = 50;

  /**
   * Replaying the training would compile methods that a command runs only a few times. By default,
   * reflection would generate method handles for the constructor of each record, which the cache
   * does not keep.
   */
  private static final List<String> OPTIONS =
      List.of(
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:-AOTRecordTraining",
          "-XX:-AOTReplayTraining",
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-XX:-UsePerfData",
          "-Djdk.reflect.useNativeAccessorOnly=true",
          "-Xmx256m");

  public static void main(String... arguments) throws Exception {
    Path libraries = Path.of(arguments[0]).toAbsolutePath();
    Path image = Path.of(arguments[1]).toAbsolutePath();
    Path sources = Path.of(arguments[2]);
    String content = checksum(libraries, sources);
    Path stamp = image.resolve("lib/content");
    if (Files.exists(stamp) && Files.readString(stamp).equals(content)) {
      return;
    }
    delete(image);
    if (!link(image)) {
      delete(image);
      System.out.println(
          "This JDK cannot create runtime images, so pgctl was not packaged. bin/pgctl"
              + " still works.");
      return;
    }
    strip(image.resolve("lib/server/libjvm.so"));
    Path app = Files.createDirectories(image.resolve("app"));
    String classPath = copy(libraries, app) + ":" + training(sources, app);
    Path materials = libraries.resolve("bom.cdx.json");
    if (Files.exists(materials)) {
      Files.copy(materials, image.resolve("lib/bom.cdx.json"));
    }
    launcher(image, classPath);
    train(image, classPath);
    Files.writeString(stamp, content);
  }

  private static String checksum(Path libraries, Path sources) throws IOException {
    CRC32 sum = new CRC32();
    try (Stream<Path> files = Files.walk(sources)) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        sum.update(Files.readAllBytes(file));
      }
    }
    try (Stream<Path> jars = Files.list(libraries)) {
      for (Path jar : jars.filter(file -> file.toString().endsWith(".jar")).sorted().toList()) {
        try (JarFile content = new JarFile(jar.toFile())) {
          // Timestamps in a jar change with every build, even if its classes do not.
          content.stream()
              .forEach(entry ->
                  sum.update((entry.getName() + entry.getCrc()).getBytes(StandardCharsets.UTF_8)));
        }
      }
    }
    return Runtime.version() + " " + sum.getValue();
  }

  private static boolean link(Path image) {
    return ToolProvider.findFirst("jlink")
        .filter(jlink ->
            jlink.run(
                    System.out,
                    System.err,
                    "--add-modules=java.base,java.logging",
                    "--strip-debug",
                    "--no-header-files",
                    "--no-man-pages",
                    "--compress=zip-9",
                    "--output=" + image)
                == 0)
        .isPresent();
  }

  /** Strips the symbols, a sixth of the file, if strip is installed. */
  private static void strip(Path library) throws Exception {
    if (Files.exists(library)) {
      try {
        run(Map.of(), "strip", "--strip-unneeded", library.toString());
      } catch (IOException withoutTool) {
        System.out.println("strip is not installed, so the packaged pgctl is 5 MB larger");
      }
    }
  }

  /** Copies the libraries; returns the class path relative to the image. */
  private static String copy(Path libraries, Path app) throws IOException {
    List<String> names = new ArrayList<>();
    try (Stream<Path> jars = Files.list(libraries)) {
      for (Path jar : jars.filter(file -> file.toString().endsWith(".jar")).sorted().toList()) {
        String name = jar.getFileName().toString();
        if (name.startsWith("picocli")) {
          modernize(jar, app.resolve(name));
        } else {
          Files.copy(jar, app.resolve(name), StandardCopyOption.REPLACE_EXISTING);
        }
        names.add("app/" + name);
      }
    }
    return String.join(":", names);
  }

  /**
   * Compiles the training class. It stays on the class path, which must start with the class path
   * of the training run.
   */
  private static String training(Path sources, Path app) throws Exception {
    Path classes = Files.createTempDirectory("training");
    try {
      tool(
          "javac",
          "-proc:none",
          "-d",
          classes.toString(),
          "-cp",
          app + "/*",
          sources.resolve(TRAINING.replace('.', '/') + ".java").toString());
      tool(
          "jar",
          "--create",
          "--file=" + app.resolve("training.jar"),
          "-C",
          classes.toString(),
          ".");
    } finally {
      delete(classes);
    }
    return "app/training.jar";
  }

  private static void tool(String name, String... arguments) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", name).toString());
    command.addAll(List.of(arguments));
    run(Map.of(), command.toArray(String[]::new));
  }

  private static void modernize(Path from, Path to) throws IOException {
    try (JarFile jar = new JarFile(from.toFile());
        JarOutputStream out = new JarOutputStream(Files.newOutputStream(to))) {
      ClassFile classes =
          ClassFile.of(
              ClassFile.StackMapsOption.GENERATE_STACK_MAPS,
              ClassFile.ClassHierarchyResolverOption.of(
                  ClassHierarchyResolver.ofResourceParsing(name -> open(jar, name))
                      .orElse(ClassHierarchyResolver.defaultResolver())));
      for (JarEntry entry : jar.stream().filter(one -> !one.isDirectory()).toList()) {
        byte[] content;
        try (InputStream in = jar.getInputStream(entry)) {
          content = in.readAllBytes();
        }
        out.putNextEntry(new JarEntry(entry.getName()));
        out.write(
            entry.getName().endsWith(".class") && !entry.getName().startsWith("META-INF")
                ? modern(classes, content)
                : content);
        out.closeEntry();
      }
    }
  }

  private static InputStream open(JarFile jar, ClassDesc name) {
    String descriptor = name.descriptorString();
    JarEntry entry = jar.getJarEntry(descriptor.substring(1, descriptor.length() - 1) + ".class");
    try {
      return entry == null ? null : jar.getInputStream(entry);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static byte[] modern(ClassFile classes, byte[] content) {
    var parsed = classes.parse(content);
    if (parsed.majorVersion() >= FIRST_CACHED) {
      return content;
    }
    ClassTransform version =
        (builder, element) -> {
          if (element instanceof ClassFileVersion) {
            builder.withVersion(ClassFile.JAVA_8_VERSION, 0);
          } else {
            builder.with(element);
          }
        };
    return classes.transformClass(
        parsed, version.andThen(ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL)));
  }

  private static void launcher(Path image, String classPath) throws IOException {
    Path script = image.resolve("bin/pgctl");
    Files.writeString(
        script,
        """
        #!/bin/sh
        # The command line of Site Recovery.
        here=$0
        while [ -h "$here" ]; do
            link=$(readlink "$here")
            case $link in /*) here=$link ;; *) here=${here%%/*}/$link ;; esac
        done
        here=${here%%/*}/..
        a=$here/app
        exec "$here/bin/java" -XX:AOTCache="$here/lib/pgctl.aot" -Xlog:disable %s \\
            -cp "%s" %s "$@"
        """
            .formatted(
                "'" + String.join("' '", OPTIONS) + "'",
                classPath.replaceAll("(^|:)app/", "$1\\$a/"),
                MAIN));
    script.toFile().setExecutable(true, false);
  }

  /** Runs pgctl against fake API servers and caches the classes that it loads. */
  private static void train(Path image, String classPath) throws Exception {
    Path folder = Files.createTempDirectory("pgctl");
    Files.writeString(
        folder.resolve("config"), "PRIMARY_CLUSTER=here\nDR_CLUSTER=there\nQUORUM_CLUSTER=there\n");
    // This is no group's active site, so pgctl also queries the other cluster.
    try (TrainingServer _ = TrainingServer.start(folder, "here", "RSA");
        TrainingServer _ = TrainingServer.start(folder, "there", "EC")) {
      List<String> command = new ArrayList<>(List.of(image.resolve("bin/java").toString()));
      command.add("-XX:AOTCacheOutput=" + image.resolve("lib/pgctl.aot"));
      command.addAll(OPTIONS);
      command.addAll(
          List.of(
              "-cp",
              Stream.of(classPath.split(":"))
                  .map(jar -> image.resolve(jar).toString())
                  .collect(Collectors.joining(":")),
              TRAINING,
              folder.resolve("here.kubeconfig").toString()));
      run(Map.of("PGCTL_HOME", folder.toString()), command.toArray(String[]::new));
    } finally {
      delete(folder);
    }
  }

  static void run(Map<String, String> environment, String... command) throws Exception {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().putAll(environment);
    Process process = builder.start();
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    process.getInputStream().transferTo(output);
    if (process.waitFor() != 0) {
      throw new IllegalStateException(
          command[0] + " failed: " + output.toString(StandardCharsets.UTF_8));
    }
  }

  private static void delete(Path folder) throws IOException {
    if (!Files.exists(folder)) {
      return;
    }
    try (Stream<Path> files = Files.walk(folder)) {
      files
          .sorted(java.util.Comparator.reverseOrder())
          .forEach(file -> {
            try {
              Files.delete(file);
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          });
    }
  }

  private PackagedImage() {}
}
