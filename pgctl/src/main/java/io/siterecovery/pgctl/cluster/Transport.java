package io.siterecovery.pgctl.cluster;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.okhttp.OkHttpClientFactory;
import io.fabric8.kubernetes.client.utils.HttpClientUtils;
import java.net.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import okhttp3.ConnectionPool;
import okhttp3.ConnectionSpec;
import okhttp3.Dispatcher;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;

/**
 * Builds fabric8's HTTP clients for one server. Unlike those with fabric8's defaults, they follow
 * no redirect and never send a write twice.
 */
final class Transport {

  /** The connect timeout. A powered-off host does not refuse connections, so one is needed. */
  private static final Duration CONNECT = Duration.ofSeconds(5);

  /**
   * OkHttp takes a watch that was closed during a read for a leak, and would say so on the
   * terminal. The field keeps the logger, and with it the level, from being collected.
   */
  private static final Logger OKHTTP_LOG = Logger.getLogger(OkHttpClient.class.getName());

  private final Config config;
  private final OkHttpClient shared;

  Transport(Config config, Proxy proxy) {
    OKHTTP_LOG.setLevel(Level.OFF);
    this.config = config;
    config.setUserAgent("pgctl");
    config.setRequestRetryBackoffLimit(0);
    OkHttpClient.Builder client =
        new OkHttpClient.Builder()
            .dispatcher(dispatcher())
            .protocols(List.of(Protocol.HTTP_1_1))
            .connectTimeout(CONNECT)
            .followRedirects(false)
            .proxy(proxy);
    if (config.getMasterUrl().startsWith(Config.HTTPS_PROTOCOL_PREFIX)) {
      ClientTls.configure(client, config);
    } else {
      // OkHttp would otherwise read the public authorities.
      client.connectionSpecs(List.of(ConnectionSpec.CLEARTEXT));
    }
    shared = client.build();
  }

  /**
   * A client for one request. Reads share connections.
   *
   * @param readTimeout the read and write timeout; zero for none
   */
  HttpClient client(String method, Duration readTimeout) {
    HttpClient.Factory factory =
        new OkHttpClientFactory() {
          @Override
          protected OkHttpClient.Builder newOkHttpClientBuilder() {
            OkHttpClient.Builder client =
                shared.newBuilder().readTimeout(readTimeout).writeTimeout(readTimeout);
            // Writes are never retried, so they must not reuse a connection that the
            // server may have closed.
            return method.equals("GET")
                ? client
                : client
                    .retryOnConnectionFailure(false)
                    .connectionPool(new ConnectionPool(0, 1, TimeUnit.SECONDS));
          }
        };
    // newBuilder(config) would add the public authorities to those of the kubeconfig.
    HttpClient.Builder builder = factory.newBuilder();
    builder.tag(config.getRequestConfig());
    HttpClientUtils.createApplicableInterceptors(config, factory)
        .forEach(builder::addOrReplaceInterceptor);
    return builder.build();
  }

  /**
   * The threads do not keep the process alive. Failures of requests reach the caller; what remains
   * uncaught comes from closing a watch during a read, and must not reach the terminal.
   */
  private static Dispatcher dispatcher() {
    Dispatcher dispatcher =
        new Dispatcher(
            Executors.newCachedThreadPool(
                Thread.ofPlatform().daemon().uncaughtExceptionHandler((_, _) -> {}).factory()));
    dispatcher.setMaxRequestsPerHost(dispatcher.getMaxRequests());
    return dispatcher;
  }
}
