package io.siterecovery.platform.kubernetes.transport;

import io.siterecovery.model.SecretText;
import io.siterecovery.platform.Kubeconfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The header Authorization of one connection's requests. */
interface Authorization {

  /** Null for a connection whose client certificate is its only credential. */
  @Nullable String header();

  /** Blocks while a token file is read for the first time. */
  static Authorization of(Kubeconfig.Credential credential, Executor background) {
    return switch (credential) {
      case Kubeconfig.Credential.TokenFile(Path path) -> new FileToken(path, background);
      case Kubeconfig.Credential.Token _, Kubeconfig.Credential.ClientCertificate _ -> {
        SecretText token = credential.bearer();
        String header = token == null ? null : "Bearer " + token.text();
        yield () -> header;
      }
    };
  }

  /**
   * A token that the kubelet replaces long before it expires. It is read again every minute, in the
   * background, because probes are sent on an event loop.
   */
  final class FileToken implements Authorization {

    private static final Logger LOG = LoggerFactory.getLogger(FileToken.class);
    private static final Duration REFRESH_INTERVAL = Duration.ofMinutes(1);

    private final Path path;
    private final Executor background;
    private final AtomicLong readAt = new AtomicLong(System.nanoTime());
    private volatile SecretText token;

    FileToken(Path path, Executor background) {
      this.path = path;
      this.background = background;
      try {
        this.token = read();
      } catch (IOException e) {
        throw new UncheckedIOException("cannot read the ServiceAccount token", e);
      }
    }

    @Override
    public String header() {
      long last = readAt.get();
      if (System.nanoTime() - last > REFRESH_INTERVAL.toNanos()
          && readAt.compareAndSet(last, System.nanoTime())) {
        background.execute(this::refresh);
      }
      return "Bearer " + token.text();
    }

    void refresh() {
      try {
        token = read();
      } catch (IOException e) {
        LOG.atWarn()
            .addKeyValue("file", path)
            .log("failed to reload the ServiceAccount token; still using the previous one");
      }
    }

    private SecretText read() throws IOException {
      return SecretText.of(Files.readString(path).strip());
    }
  }
}
