/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.util.ReferenceCountUtil;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.file.PropertiesFile;
import java.io.File;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.activemq.artemis.api.core.TransportConfiguration;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyAcceptor;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyAcceptorFactory;
import org.apache.activemq.artemis.core.remoting.impl.netty.TransportConstants;
import org.jspecify.annotations.Nullable;

/**
 * Tests whether an acceptor can be opened. It creates the Artemis acceptor, which loads its key stores, but does not
 * bind a port.
 */
public final class AcceptorProbe {
    private final String name;
    private final String factory;
    private final Map<String, Object> params;
    private @Nullable List<String> probedVersions;
    private Optional<String> failure = Optional.empty();

    public AcceptorProbe(TransportConfiguration acceptor) {
        this.name = String.valueOf(acceptor.getName());
        this.factory = acceptor.getFactoryClassName();
        this.params = new HashMap<>(acceptor.getParams());
    }

    /**
     * Returns the reason why the acceptor cannot currently be opened, if any. Loading a key store is slow, so the
     * result is cached until one of its files changes.
     */
    public synchronized Optional<String> failure() {
        var versions = files().stream()
                .map(file -> file.lastModified() + " " + file.length() + " " + file.canRead())
                .toList();
        if (!versions.equals(probedVersions)) {
            probedVersions = versions;
            failure = probe(false);
        }
        return failure;
    }

    /**
     * Returns the reason why the acceptor cannot be opened, or why it would fail every TLS handshake because of an
     * unknown protocol or cipher suite.
     */
    Optional<String> failureIncludingHandshake() {
        return probe(isTls());
    }

    private Optional<String> probe(boolean includesHandshake) {
        // This is the default for an acceptor that is defined only in broker.properties.
        if ("null".equals(factory)) {
            return Optional.of("acceptor '" + name + "': factoryClassName is missing; allowed: "
                    + NettyAcceptorFactory.class.getName());
        }
        if (!NettyAcceptorFactory.class.getName().equals(factory)) {
            return Optional.empty();
        }
        try {
            var acceptor = new NettyAcceptor(name, null, params, null, null, null, null, Map.of(), name, null);
            if (includesHandshake) {
                ReferenceCountUtil.release(acceptor.getSslHandler(UnpooledByteBufAllocator.DEFAULT, null, 0)
                        .engine());
            }
            return Optional.empty();
        } catch (Exception | LinkageError e) {
            return Optional.of("acceptor '" + name + "': " + reason(e));
        }
    }

    /** Describes a failure. Artemis wraps a failure to load the TLS files in an exception that names only the port. */
    private String reason(Throwable thrown) {
        var cause = thrown.getCause();
        if (!(thrown instanceof IllegalStateException) || cause == null) {
            return message(thrown);
        }
        return "cannot load "
                + ReferencedFiles.TLS_OPTIONS.stream()
                        .filter(params::containsKey)
                        .map(option -> option + " " + params.get(option))
                        .collect(Collectors.joining(" or "))
                + ": " + message(cause);
    }

    private static String message(Throwable thrown) {
        return Objects.toString(thrown.getMessage(), "")
                .lines()
                .findFirst()
                .orElse("the file is corrupt or has a different format");
    }

    private boolean isTls() {
        return Boolean.parseBoolean(String.valueOf(params.get(TransportConstants.SSL_ENABLED_PROP_NAME)));
    }

    private List<File> files() {
        var files = new ArrayList<File>();
        for (var option : ReferencedFiles.TLS_OPTIONS) {
            if (params.get(option) != null) {
                var file = new File(params.get(option).toString().replaceFirst("^file:", ""));
                files.add(file);
                if ("PEMCFG".equals(params.get(option.replace("Path", "Type")))) {
                    files.addAll(pemSources(file));
                }
            }
        }
        return files;
    }

    /** Returns the key and certificate files that a store of type PEMCFG refers to. */
    private static List<File> pemSources(File store) {
        try {
            return PropertiesFile.read(store.toPath()).stream()
                    .filter(entry -> entry.name().startsWith("source."))
                    .map(entry -> new File(entry.value().strip().replaceFirst("^file:", "")))
                    .toList();
        } catch (ConfigurationException unreadable) {
            return List.of();
        }
    }
}
