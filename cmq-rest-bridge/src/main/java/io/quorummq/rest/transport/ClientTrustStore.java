/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.transport;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.PluginProperties;
import java.nio.file.Path;
import java.util.Optional;

/** The PKCS12 file with the authorities whose client certificates an HTTPS port accepts. */
public record ClientTrustStore(Path file, String password) {
    /** Reads the properties {@code trust-store} and {@code trust-store-password} of the given plugin. */
    public static Optional<ClientTrustStore> of(PluginProperties read, String plugin) {
        var password = read.text("trust-store-password");
        return read.text("trust-store")
                .map(file -> new ClientTrustStore(
                        Path.of(file),
                        password.orElseThrow(() -> new ConfigurationException(
                                "'trust-store' needs 'trust-store-password' of " + plugin))));
    }

    /** Omits the password. */
    @Override
    public String toString() {
        return file.toString();
    }
}
