/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.plugin;

import io.quorummq.core.LineSanitizer;
import io.quorummq.core.LogLimiter;
import io.quorummq.plugin.AddressSyntax;
import io.quorummq.plugin.BrokerEventListener;
import io.quorummq.plugin.BrokerPlugin;
import io.quorummq.plugin.MessagePolicy;
import io.quorummq.plugin.PluginContext;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A configured plugin on this node: its class and what outlives its instances. */
public final class LoadedPlugin {
    private static final Logger LOG = LoggerFactory.getLogger(LoadedPlugin.class);
    private static final Pattern COUNTER_NAME = Pattern.compile("[a-z0-9_]{1,64}");
    private static final int COUNTERS_MAX = 100;
    private static final int WARNINGS_MAX = 100;
    private static final int WARNING_CHARACTERS_MAX = 500;

    private final String name;
    private final PluginDeclaration declaration;
    private final Class<?> type;
    private final PluginOrigin origin;
    private final Path home;
    private final AddressSyntax syntax;
    private final PluginStatistics statistics;
    private final LogLimiter failures;
    private final Map<String, LongAdder> counters = new ConcurrentHashMap<>();
    private final Map<String, LongAdder> ruleCalls = new LinkedHashMap<>();
    private final Set<String> warnings = new LinkedHashSet<>();

    /** Code of the plugin. */
    interface Code {
        void run() throws Exception;
    }

    LoadedPlugin(
            String name,
            PluginDeclaration declaration,
            Class<?> type,
            Path home,
            AddressSyntax syntax,
            LongSupplier nanoTime)
            throws IOException {
        this.name = name;
        this.declaration = declaration;
        this.type = type;
        this.origin = PluginOrigin.of(type);
        this.home = home;
        this.syntax = syntax;
        this.statistics = new PluginStatistics(nanoTime);
        this.failures = new LogLimiter(Duration.ofSeconds(10), nanoTime);
        declaration
                .repeatedKeys()
                .forEach(key -> warn("the key '" + key + "' is repeated, and only its last value applies"));
    }

    /** Returns the simple name of the class, with a number if the class is configured more than once. */
    public String name() {
        return name;
    }

    public String className() {
        return declaration.className();
    }

    public boolean isArtemis() {
        return declaration.isArtemis();
    }

    public boolean isPolicy() {
        return MessagePolicy.class.isAssignableFrom(type);
    }

    public boolean isListener() {
        return BrokerEventListener.class.isAssignableFrom(type);
    }

    public PluginOrigin origin() {
        return origin;
    }

    /** Returns a checksum of a policy's settings. Those of other plugins may well differ between nodes, so theirs is empty. */
    public String settingsChecksum() {
        return isPolicy() ? PluginOrigin.checksumOf(declaration.settings()) : "";
    }

    public PluginStatistics statistics() {
        return statistics;
    }

    /** Returns the plugin's own counters by name. */
    public Map<String, LongAdder> counters() {
        return Collections.unmodifiableMap(counters);
    }

    /** Returns the calls of the plugin's rules by their keys. */
    public synchronized Map<String, LongAdder> ruleCalls() {
        return new LinkedHashMap<>(ruleCalls);
    }

    synchronized List<String> warnings() {
        return List.copyOf(warnings);
    }

    private synchronized void warn(String text) {
        if (warnings.size() < WARNINGS_MAX) {
            warnings.add("plugin " + name + ": " + LineSanitizer.of(text, WARNING_CHARACTERS_MAX));
        }
    }

    /** Creates an instance and configures it. */
    BrokerPlugin create(int shard, InstantSource clock) throws Exception {
        var created = new AtomicReference<BrokerPlugin>();
        try {
            run(() -> created.set(
                    type.asSubclass(BrokerPlugin.class).getConstructor().newInstance()));
        } catch (InvocationTargetException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
        var plugin = Objects.requireNonNull(created.get());
        run(() -> plugin.configure(new Context(shard, clock)));
        return plugin;
    }

    /** Runs code with the plugin's class loader as the thread's, in which its libraries look for their services. */
    void run(Code code) throws Exception {
        var previous = ExtensionProxy.swapContextLoader(type.getClassLoader());
        try {
            code.run();
        } finally {
            ExtensionProxy.swapContextLoader(previous);
        }
    }

    /** Counts a failure, and logs it unless one of the same activity was logged recently. */
    void failed(String activity, Throwable failure) {
        statistics.countError();
        if (failures.allows(activity)) {
            LOG.warn("Plugin {} failed to {}", name, activity, failure);
        }
    }

    private synchronized LongConsumer counter(String counter) {
        if (!COUNTER_NAME.matcher(counter).matches()) {
            throw new IllegalArgumentException("the counter name is '" + LineSanitizer.of(counter, 80)
                    + "'; allowed: 1 to 64 lowercase letters, digits and underscores");
        }
        if (counters.size() == COUNTERS_MAX && !counters.containsKey(counter)) {
            throw new IllegalArgumentException(
                    "counter " + counter + " is one too many; allowed: " + COUNTERS_MAX + " counters");
        }
        return adderOf(counters, counter);
    }

    private synchronized LongConsumer ruleCounter(String key) {
        if (!declaration.settings().containsKey(key)) {
            throw new IllegalArgumentException(
                    "the rule is '" + LineSanitizer.of(key, 80) + "'; allowed: the key of a property of the plugin");
        }
        return adderOf(ruleCalls, key);
    }

    private static LongConsumer adderOf(Map<String, LongAdder> counts, String key) {
        var count = counts.computeIfAbsent(key, any -> new LongAdder());
        return amount -> count.add(Math.max(0, amount));
    }

    private final class Context implements PluginContext {
        private final int shard;
        private final InstantSource clock;

        Context(int shard, InstantSource clock) {
            this.shard = shard;
            this.clock = clock;
        }

        @Override
        public Map<String, String> settings() {
            return declaration.settings();
        }

        @Override
        public Path home() {
            return home;
        }

        @Override
        public int shard() {
            return shard;
        }

        @Override
        public InstantSource clock() {
            return clock;
        }

        @Override
        public System.Logger logger() {
            return new PluginLogger(LoggerFactory.getLogger(BrokerPlugin.class.getPackageName() + "." + name));
        }

        @Override
        public LongConsumer counter(String counter) {
            return LoadedPlugin.this.counter(counter);
        }

        @Override
        public LongConsumer ruleCounter(String key) {
            return LoadedPlugin.this.ruleCounter(key);
        }

        @Override
        public void warn(String text) {
            LoadedPlugin.this.warn(text);
        }

        @Override
        public AddressSyntax addressSyntax() {
            return syntax;
        }
    }
}
