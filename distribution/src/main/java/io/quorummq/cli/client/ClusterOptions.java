/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.client;

import io.quorummq.cli.option.EndpointConverter;
import io.quorummq.cli.option.HomeOption;
import io.quorummq.cmqclient.LoginOptions;
import io.quorummq.config.InstanceDirectory;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Selects how a command reaches the cluster: through an instance directory, or through the REST API of a node. */
public final class ClusterOptions {

    @Mixin
    private HomeOption home = new HomeOption();

    @Option(
            names = "--endpoint",
            paramLabel = "URL",
            converter = EndpointConverter.class,
            description = "Use the REST API of this node, with the administrator's credential in QUORUMMQ_SECRET_ID"
                    + " and QUORUMMQ_SECRET_KEY, or with that of --home")
    private @Nullable URI endpoint;

    public InstanceDirectory home() {
        return home.home();
    }

    public boolean isRemote() {
        return endpoint != null;
    }

    /** Returns the client for the endpoint, if one was given. */
    public Optional<RestClient> remote() {
        return Optional.ofNullable(endpoint)
                .map(url -> new RestClient(
                        url,
                        new LoginOptions(
                                        System.getenv(),
                                        Path.of(""),
                                        home.given().orElse(null))
                                .login()));
    }
}
