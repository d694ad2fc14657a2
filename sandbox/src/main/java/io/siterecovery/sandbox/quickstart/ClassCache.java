package io.siterecovery.sandbox.quickstart;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The JVM's archive of the classes that a service loads. Tests start the services hundreds of
 * times, and the archive saves about a third of the CPU time of each start. The first process that
 * exits normally writes it, and the JVM replaces it when the libraries change.
 */
record ClassCache(Path file) {

  /** Present if the system property {@code sandbox.classCache} names a folder without spaces. */
  static Optional<ClassCache> of(Path program) {
    return Optional.ofNullable(System.getProperty("sandbox.classCache"))
        .map(folder -> new ClassCache(Path.of(folder, program.getFileName() + ".jsa")));
  }

  /** The JVM's warnings about classes that it leaves out would mix with the service's log. */
  String javaOptions() {
    return "-XX:+AutoCreateSharedArchive -XX:SharedArchiveFile=%s -Xlog:cds*=off,aot*=off"
        .formatted(file);
  }

  boolean isMissing() {
    return !Files.exists(file);
  }
}
