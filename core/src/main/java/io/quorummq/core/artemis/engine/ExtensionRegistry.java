/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.plugin.ExtensionProxy;
import io.quorummq.core.plugin.PluginFolders;
import org.apache.activemq.artemis.core.server.impl.ServiceRegistryImpl;

/** Lets Artemis find transformers and interceptors in the folders of the instance's {@code lib/}. */
final class ExtensionRegistry extends ServiceRegistryImpl {
    private final PluginFolders folders;

    ExtensionRegistry(PluginFolders folders) {
        this.folders = folders;
    }

    @Override
    @SuppressWarnings({"rawtypes", "unchecked", "TypeParameterUnusedInFormals"}) // Artemis' signature
    public <T> T loadClass(String className, Class expectedType) {
        try {
            return (T) ExtensionProxy.create(folders.loadExtension(className), expectedType);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
