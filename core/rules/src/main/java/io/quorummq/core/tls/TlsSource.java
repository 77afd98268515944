/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tls;

import java.nio.file.Path;
import java.util.List;

/**
 * The TLS files of one listener, and the way to load them.
 *
 * @param <T> the object from which the server library creates TLS engines
 */
public interface TlsSource<T> {
    /** Returns the listener's identifier in metrics, such as {@code acceptor/amqps}. */
    String id();

    /** Returns the listener's name in messages, such as {@code acceptor 'amqps'}. */
    String name();

    /** Returns the local files that {@link #load} would read now, whether or not they exist. */
    List<Path> files();

    /**
     * Reads the files.
     *
     * @throws io.quorummq.core.ConfigurationException if they cannot be loaded; the message names them and the cause
     */
    TlsMaterial<T> load();

    /** Returns whether changed files may be used without a restart. */
    default boolean allowsReload() {
        return true;
    }
}
