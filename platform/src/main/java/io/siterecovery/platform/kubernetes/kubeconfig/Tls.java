package io.siterecovery.platform.kubernetes.kubeconfig;

import io.siterecovery.model.PemKey;
import io.siterecovery.platform.Kubeconfig;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * Key and trust managers of one cluster's connection. They contain only what its kubeconfig has.
 */
public record Tls(List<KeyManager> keyManagers, List<TrustManager> trustManagers) {

    private static final char[] NO_PASSWORD = new char[0];

    /**
     * Creates the managers.
     *
     * @throws GeneralSecurityException if a certificate or a key is not readable
     */
    public static Tls of(Kubeconfig kubeconfig) throws GeneralSecurityException {
        return of(kubeconfig.certificateAuthority(), kubeconfig.credential());
    }

    /**
     * Creates the managers for a server that has no kubeconfig.
     *
     * @param authority PEM; empty: the authorities that the JDK trusts
     */
    public static Tls of(String authority, Kubeconfig.@Nullable Credential credential)
            throws GeneralSecurityException {
        @Nullable KeyStore trusted = null;
        if (!authority.isEmpty()) {
            trusted = emptyStore();
            for (Certificate certificate : certificates(authority)) {
                trusted.setCertificateEntry("ca-" + trusted.size(), certificate);
            }
        }
        TrustManagerFactory trust =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        return new Tls(
                credential == null ? List.of() : keyManagers(credential),
                List.of(trust.getTrustManagers()));
    }

    static List<Certificate> certificates(String pem) throws GeneralSecurityException {
        return new ArrayList<>(
                CertificateFactory.getInstance("X.509")
                        .generateCertificates(
                                new ByteArrayInputStream(pem.getBytes(StandardCharsets.UTF_8))));
    }

    private static List<KeyManager> keyManagers(Kubeconfig.Credential credential)
            throws GeneralSecurityException {
        return switch (credential) {
            case Kubeconfig.Credential.Token _, Kubeconfig.Credential.TokenFile _ -> List.of();
            case Kubeconfig.Credential.ClientCertificate(String certificate, var key, var _) -> {
                KeyStore own = emptyStore();
                own.setKeyEntry(
                        "client",
                        PemKey.read(key.text()),
                        NO_PASSWORD,
                        certificates(certificate).toArray(new Certificate[0]));
                KeyManagerFactory managers =
                        KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
                managers.init(own, NO_PASSWORD);
                yield List.of(managers.getKeyManagers());
            }
        };
    }

    private static KeyStore emptyStore() throws GeneralSecurityException {
        // The store stays in memory. A PKCS12 store would hash the empty password ten thousand
        // times.
        KeyStore store = KeyStore.getInstance("JKS");
        try {
            store.load(null, NO_PASSWORD);
        } catch (IOException e) {
            throw new GeneralSecurityException(e);
        }
        return store;
    }
}
