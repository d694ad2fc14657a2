package io.siterecovery.sandbox.quickstart;

import java.nio.file.Path;
import java.util.Map;

/**
 * Site Manager, and an operator who may log in to it.
 *
 * @param url as in {@code http://127.0.0.1:8082}
 * @param token file with the operator's token
 */
record WebPage(String url, Path token, ServiceProcess process) {

    static final String OPERATOR = "operator";

    /**
     * Starts it.
     *
     * @param api address of the tenant-manager
     * @param port that is free
     */
    static WebPage start(
            Path home,
            String api,
            SiteApi quorum,
            int port,
            StateFolder state,
            ProgressPrinter progress) {
        PlatformAdmin.createAccount(quorum, OPERATOR);
        Path token = state.write(OPERATOR + ".token", PlatformAdmin.token(quorum, OPERATOR));
        ServiceProcess process =
                ServiceProcess.start(
                        home.resolve("bin/site-manager"),
                        Map.of(
                                "SITE_RECOVERY_API_URL",
                                api,
                                "SITE_RECOVERY_QUORUM_KUBECONFIG",
                                quorum.kubeconfig().toString(),
                                "SITE_RECOVERY_HTTP_HOST",
                                "127.0.0.1",
                                ServiceProcess.PORT,
                                String.valueOf(port)),
                        state,
                        "site-manager",
                        progress);
        String url = "http://127.0.0.1:" + port;
        progress.log(
                "Site Manager: process %d, console on %s, log %s",
                process.pid(), url, state.shown("site-manager.log"));
        return new WebPage(url, token, process);
    }

    /** Prints the console's URL and how to log in. */
    void describe(ProgressPrinter progress) {
        progress.line(
                "  console      %s, log in with the token in %s", url, StateFolder.shown(token));
    }
}
