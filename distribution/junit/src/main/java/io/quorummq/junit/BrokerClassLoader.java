/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import io.quorummq.junit.spi.BrokerRuntime;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Loads the broker and its libraries separately from the application, so that neither sees the other's versions. All
 * brokers of a process share one loader, because loading the classes takes longer than starting a node.
 */
final class BrokerClassLoader extends URLClassLoader {
    private static final String RUNTIME = "io.quorummq.junit.runtime.IsolatedRuntime";

    /** The packages whose objects pass between the application and this loader. */
    private static final List<String> SHARED_PACKAGES = List.of("io.quorummq.junit.spi.", "jakarta.jms.");

    private static @Nullable BrokerRuntime runtime;

    static {
        registerAsParallelCapable();
    }

    private BrokerClassLoader(URL[] urls) {
        super("quorummq", urls, getPlatformClassLoader());
        // Test JVMs enable assertions, and Artemis has one that a valid large AMQP message without a header fails.
        setPackageAssertionStatus("org.apache.activemq", false);
        // The check of the lock order is for the broker's own tests, and slows down every send.
        setClassAssertionStatus("io.quorummq.core.artemis.engine.LockOrderCheck", false);
    }

    /** Returns the runtime of this process. The first call unpacks the broker's jars. */
    static synchronized BrokerRuntime runtime() throws IOException {
        var loaded = runtime;
        if (loaded == null) {
            // The first lookup chooses the process's resolver from the context class loader, which must be the
            // application's.
            var _ = InetAddress.getByName("localhost");
            loaded = load(BrokerClassPath.create());
            runtime = loaded;
        }
        return loaded;
    }

    private static BrokerRuntime load(List<Path> classPath) throws IOException {
        var urls = new URL[classPath.size()];
        for (var i = 0; i < urls.length; i++) {
            urls[i] = classPath.get(i).toUri().toURL();
        }
        try {
            return Class.forName(RUNTIME, true, new BrokerClassLoader(urls))
                    .asSubclass(BrokerRuntime.class)
                    .getConstructor(List.class)
                    .newInstance(classPath);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("failed to load the broker from the class path " + classPath, e);
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        for (var prefix : SHARED_PACKAGES) {
            if (name.startsWith(prefix)) {
                return Class.forName(name, false, BrokerRuntime.class.getClassLoader());
            }
        }
        return super.loadClass(name, resolve);
    }
}
