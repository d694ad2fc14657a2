package io.siterecovery.pgctl.cluster;

import io.siterecovery.model.PemKey;
import io.siterecovery.model.SecretText;
import io.siterecovery.pgctl.cluster.ClusterAccess.Credential;
import io.siterecovery.pgctl.cluster.ClusterAccess.Trust;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.HostnameVerifier;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** TLS with the authorities and the client certificate of a kubeconfig. */
final class TlsSockets {

    // Types of subject alternative names, from RFC 5280.
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    private final SSLSocketFactory all;

    /**
     * The key exchanges that are offered now. This factory also keeps the connections to a server.
     */
    private volatile SSLSocketFactory factory;

    private final @Nullable HostnameVerifier verifier;

    TlsSockets(ClusterAccess access) {
        Trust trust = access.trust();
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys(access.credential()), trusted(trust), null);
            all = context.getSocketFactory();
            factory = new QuickKeyExchange(all);
            // Without a default context, each connection would first read all public authorities.
            HttpsURLConnection.setDefaultSSLSocketFactory(all);
        } catch (GeneralSecurityException | IOException e) {
            throw Failure.configuration(
                    "the kubeconfig has a certificate or key that cannot be read: "
                            + e.getMessage());
        }
        verifier = trust.insecure() || trust.serverName() != null ? (_, _) -> true : null;
    }

    /**
     * Offers all key exchanges from now on: a server in FIPS mode does not have the quick one.
     *
     * @return false if they were offered before
     */
    boolean offerAll() {
        boolean more = !factory.equals(all);
        factory = all;
        return more;
    }

    void use(HttpsURLConnection connection) {
        connection.setSSLSocketFactory(factory);
        if (verifier != null) {
            connection.setHostnameVerifier(verifier);
        }
    }

    private static TrustManager @Nullable [] trusted(Trust trust)
            throws GeneralSecurityException, IOException {
        if (trust.insecure()) {
            return new TrustManager[] {new TrustAll()};
        }
        String name = trust.serverName();
        TrustManager[] managers = authorized(trust.authorities());
        return name == null
                ? managers
                : new TrustManager[] {new NamedServer((X509TrustManager) managers[0], name)};
    }

    /** Trusts certificates of these authorities, or of those of this machine. */
    private static TrustManager[] authorized(@Nullable String authorities)
            throws GeneralSecurityException, IOException {
        KeyStore store = null;
        if (authorities != null) {
            // A PKCS12 store would hash its empty password ten thousand times.
            store = KeyStore.getInstance("JKS");
            store.load(null, null);
            for (Certificate certificate : certificates(authorities)) {
                store.setCertificateEntry("ca-" + store.size(), certificate);
            }
        }
        TrustManagerFactory managers =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        managers.init(store);
        return managers.getTrustManagers();
    }

    private static KeyManager @Nullable [] keys(Credential credential)
            throws GeneralSecurityException {
        String certificate = credential.certificate();
        SecretText key = credential.key();
        return certificate == null || key == null
                ? null
                : new KeyManager[] {
                    new ClientKey(
                            certificates(certificate).toArray(new X509Certificate[0]),
                            PemKey.read(key.text()))
                };
    }

    private static Collection<? extends Certificate> certificates(String pem)
            throws GeneralSecurityException {
        return CertificateFactory.getInstance("X.509")
                .generateCertificates(
                        new ByteArrayInputStream(pem.getBytes(StandardCharsets.UTF_8)));
    }

    /** As in kubectl, an IP address matches only an IP address, and a host only a DNS name. */
    static boolean matches(List<?> alternativeName, String name) {
        Object type = alternativeName.getFirst();
        String certified = String.valueOf(alternativeName.get(1));
        InetAddress address = literal(name);
        if (address != null) {
            return type.equals(IP_ADDRESS) && address.equals(literal(certified));
        }
        String host = name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
        int dot = host.indexOf('.');
        return type.equals(DNS_NAME)
                && (certified.equalsIgnoreCase(host)
                        || (dot > 0 && certified.equalsIgnoreCase("*" + host.substring(dot))));
    }

    private static @Nullable InetAddress literal(String name) {
        try {
            return InetAddress.ofLiteral(name);
        } catch (IllegalArgumentException notAnAddress) {
            return null;
        }
    }

    /**
     * For {@code tls-server-name}: the certificate must have this name. The JDK alone would also be
     * content with the name of the address.
     */
    private record NamedServer(X509TrustManager authorities, String name)
            implements X509TrustManager {

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type)
                throws CertificateException {
            authorities.checkClientTrusted(chain, type);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type)
                throws CertificateException {
            authorities.checkServerTrusted(chain, type);
            Collection<List<?>> names = chain[0].getSubjectAlternativeNames();
            if (names == null || names.stream().noneMatch(one -> matches(one, name))) {
                throw new CertificateException("the server's certificate is not for " + name);
            }
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return authorities.getAcceptedIssuers();
        }
    }

    /** The one key of the user, offered whichever authorities the server names. */
    private static final class ClientKey extends X509ExtendedKeyManager {

        private static final String ALIAS = "client";

        private final X509Certificate[] chain;
        private final PrivateKey key;

        ClientKey(X509Certificate[] chain, PrivateKey key) {
            this.chain = chain;
            this.key = key;
        }

        @Override
        public @Nullable String chooseClientAlias(
                String[] types, Principal @Nullable [] issuers, @Nullable Socket socket) {
            return List.of(types).contains(key.getAlgorithm()) ? ALIAS : null;
        }

        @Override
        public String[] getClientAliases(String type, Principal @Nullable [] issuers) {
            return new String[] {ALIAS};
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return chain.clone();
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return key;
        }

        @Override
        public String @Nullable [] getServerAliases(String type, Principal @Nullable [] issuers) {
            return null;
        }

        @Override
        public @Nullable String chooseServerAlias(
                String type, Principal @Nullable [] issuers, @Nullable Socket socket) {
            return null;
        }
    }

    /** For {@code insecure-skip-tls-verify: true}. */
    private static final class TrustAll extends X509ExtendedTrustManager {

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
