/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.plugins;

import io.quorummq.plugin.AddressSyntax;
import io.quorummq.plugin.PluginContext;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.ResourceBundle;
import java.util.function.LongConsumer;

/** Records what a plugin reports. */
record FakePluginContext(
        Path home,
        Map<String, String> settings,
        AddressSyntax addressSyntax,
        List<String> warnings,
        Map<String, Long> calls)
        implements PluginContext, System.Logger {
    FakePluginContext(Path home, Map<String, String> settings, AddressSyntax syntax) {
        this(home, settings, syntax, new ArrayList<>(), new HashMap<>());
    }

    @Override
    public int shard() {
        return 2;
    }

    @Override
    public InstantSource clock() {
        return InstantSource.system();
    }

    @Override
    public System.Logger logger() {
        return this;
    }

    @Override
    public LongConsumer counter(String name) {
        return amount -> {};
    }

    @Override
    public LongConsumer ruleCounter(String key) {
        return amount -> calls.merge(key, amount, Long::sum);
    }

    @Override
    public String getName() {
        return "fake";
    }

    @Override
    public boolean isLoggable(Level level) {
        return true;
    }

    @Override
    public void log(Level level, ResourceBundle bundle, String text, Throwable thrown) {
        warnings.add(text);
    }

    @Override
    public void log(Level level, ResourceBundle bundle, String text, Object... parameters) {
        warnings.add(text);
    }
}
