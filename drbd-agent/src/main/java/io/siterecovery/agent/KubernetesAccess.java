package io.siterecovery.agent;

import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Access to the API server of the agent's own cluster. In a pod, everything has a default.
 *
 * @param tokenFile read for each call, because the token is rotated
 * @param certificateFile client certificate, PEM, for clusters without tokens
 * @param keyFile its key, PKCS 8 in PEM
 */
public record KubernetesAccess(
    URI server,
    Optional<Path> tokenFile,
    Optional<Path> authorityFile,
    Optional<Path> certificateFile,
    Optional<Path> keyFile) {}
