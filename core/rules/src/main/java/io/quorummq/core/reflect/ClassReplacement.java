/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.reflect;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.net.URI;
import java.util.Objects;

/** Loads our class in place of a library's class of the same name, whichever jar is first on the class path. */
public final class ClassReplacement {
    private ClassReplacement() {}

    /**
     * Has no effect if a class of that name is already loaded.
     *
     * @param ours any class of the jar that contains the replacement
     * @param neighbor any other class in the library's package
     */
    public static void install(Class<?> ours, Class<?> neighbor, String simpleName) {
        var ownFile = file(ours.getName());
        var location = Objects.requireNonNull(ours.getResource(ownFile)).toString();
        var replacement = location.replace(ownFile, file(neighbor.getPackageName() + "." + simpleName));
        try (var in = URI.create(replacement).toURL().openStream()) {
            MethodHandles.privateLookupIn(neighbor, MethodHandles.lookup()).defineClass(in.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException("failed to read " + replacement, e);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("failed to replace " + simpleName, e);
        } catch (LinkageError alreadyLoaded) {
            // A caller that depends on the replacement checks which class it has got.
        }
    }

    private static String file(String className) {
        return "/" + className.replace('.', '/') + ".class";
    }
}
