package io.siterecovery.pgctl.cluster;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.internal.SSLUtils;
import io.siterecovery.common.Pem;
import io.siterecovery.model.PemKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.HostnameVerifier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;
import okhttp3.OkHttpClient;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings in which fabric8 differs from kubectl: only the kubeconfig's authorities are
 * trusted, the client certificate is always offered, and {@code tls-server-name} is honored.
 */
final class ClientTls {

  static void configure(OkHttpClient.Builder client, Config config) {
    SSLSocketFactory sockets;
    TrustManager[] trust;
    try {
      trust = trust(config);
      sockets = SSLUtils.sslContext(keys(config), trust).getSocketFactory();
    } catch (GeneralSecurityException | IOException e) {
      throw Failure.configuration(
          "cannot read a certificate or key in the kubeconfig: " + e.getMessage());
    }
    String name = config.getTlsServerName();
    client.sslSocketFactory(
        name == null ? sockets : new NamedSockets(sockets, name), (X509TrustManager) trust[0]);
    if (config.isTrustCerts()) {
      client.hostnameVerifier((_, _) -> true);
    } else if (name != null) {
      HostnameVerifier standard = client.build().hostnameVerifier();
      client.hostnameVerifier((_, session) -> standard.verify(name, session));
    }
  }

  private static TrustManager[] trust(Config config) throws GeneralSecurityException, IOException {
    if (config.isTrustCerts() || config.getCaCertData() == null) {
      return SSLUtils.trustManagers(config);
    }
    return Pem.trustManagers(config.getCaCertData());
  }

  private static KeyManager[] keys(Config config) throws GeneralSecurityException {
    return config.getClientCertData() == null || config.getClientKeyData() == null
        ? new KeyManager[0]
        : new KeyManager[] {
          new ClientKey(
              Pem.certificates(config.getClientCertData()), PemKey.read(config.getClientKeyData()))
        };
  }

  /**
   * Offers the user's key regardless of the CAs that the server lists. A certificate for another
   * cluster is then rejected instead of being treated as an anonymous user.
   */
  private record ClientKey(List<X509Certificate> chain, PrivateKey key) implements X509KeyManager {

    @Override
    public @Nullable String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
      return List.of(types).contains(key.getAlgorithm()) ? "client" : null;
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
      return chain.toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
      return key;
    }

    @Override
    public String[] getClientAliases(String type, Principal[] issuers) {
      return new String[] {"client"};
    }

    @Override
    public String[] getServerAliases(String type, Principal[] issuers) {
      return new String[0];
    }

    @Override
    public @Nullable String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
      return null;
    }
  }

  /** Sends {@code tls-server-name} as SNI. OkHttp only uses the method that wraps a socket. */
  private static final class NamedSockets extends SSLSocketFactory {

    private final SSLSocketFactory sockets;
    private final String name;

    NamedSockets(SSLSocketFactory sockets, String name) {
      this.sockets = sockets;
      this.name = name;
    }

    @Override
    public Socket createSocket(Socket plain, String host, int port, boolean autoClose)
        throws IOException {
      SSLSocket socket = (SSLSocket) sockets.createSocket(plain, name, port, autoClose);
      // The JDK sends SNI only for names with a dot, which "kubernetes" lacks. SNI forbids IP
      // addresses.
      if (name.matches("\\p{Alpha}([\\p{Alnum}-]{0,61}\\p{Alnum})?")) {
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setServerNames(List.of(new SNIHostName(name)));
        socket.setSSLParameters(parameters);
      }
      return socket;
    }

    @Override
    public String[] getDefaultCipherSuites() {
      return sockets.getDefaultCipherSuites();
    }

    @Override
    public String[] getSupportedCipherSuites() {
      return sockets.getSupportedCipherSuites();
    }

    @Override
    public Socket createSocket(String host, int port) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress local, int localPort) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(InetAddress host, int port) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) {
      throw new UnsupportedOperationException();
    }
  }

  private ClientTls() {}
}
