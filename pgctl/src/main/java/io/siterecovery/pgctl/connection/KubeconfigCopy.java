package io.siterecovery.pgctl.connection;

import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.UserKubeconfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;

/**
 * pgctl's own copy of a cluster's kubeconfig. A change of the original is reported but not
 * followed, because that file may have been reused for another cluster.
 */
public record KubeconfigCopy(Path folder, String cluster) {

  public Path file() {
    return folder.resolve(cluster + ".kubeconfig");
  }

  /** Validates the original before it overwrites the copy. */
  public void replaceWith(Path original) {
    UserKubeconfig.read(List.of(original)).access(null);
    try {
      if (!Files.exists(file()) || !Files.isSameFile(original, file())) {
        Files.copy(original, file(), StandardCopyOption.REPLACE_EXISTING);
      }
      Files.writeString(origin(), original.toAbsolutePath().toString());
    } catch (IOException e) {
      throw Failure.file("copy " + original + " to " + file(), e);
    }
  }

  /** The original, if it has got another server or credential since the copy was written. */
  Optional<Path> changedOriginal() {
    try {
      Path original = Path.of(Files.readString(origin()));
      boolean changed =
          Files.isRegularFile(original)
              && Files.getLastModifiedTime(original).compareTo(Files.getLastModifiedTime(file()))
                  > 0
              && UserKubeconfig.read(List.of(original))
                  .hasChangedSince(UserKubeconfig.read(List.of(file())));
      return changed ? Optional.of(original) : Optional.empty();
    } catch (IOException | InvalidPathException | Failure e) {
      // The copy works without its original.
      return Optional.empty();
    }
  }

  private Path origin() {
    return folder.resolve(cluster + ".origin");
  }
}
