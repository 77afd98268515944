/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.plugin;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Calls an Artemis extension from a folder with the folder's class loader as the thread's, in which its libraries look for their services. */
public final class ExtensionProxy implements InvocationHandler {
    private final Object target;

    private ExtensionProxy(Object target) {
        this.target = target;
    }

    /** Creates an extension. One from the class path needs no proxy, and is returned as it is. */
    public static <T> T create(Class<?> type, Class<T> expected) throws ReflectiveOperationException {
        if (!expected.isAssignableFrom(type)) {
            throw new IllegalArgumentException("class " + type.getName() + " does not implement " + expected.getName());
        }
        var constructor = type.asSubclass(expected).getDeclaredConstructor();
        if (!(type.getClassLoader() instanceof PluginClassLoader folder)) {
            return constructor.newInstance();
        }
        var shared = supertypesOf(type)
                .filter(one -> one.isInterface()
                        && Modifier.isPublic(one.getModifiers())
                        && !folder.equals(one.getClassLoader()))
                .distinct()
                .toArray(Class<?>[]::new);
        var previous = swapContextLoader(folder);
        try {
            return expected.cast(Proxy.newProxyInstance(
                    ExtensionProxy.class.getClassLoader(), shared, new ExtensionProxy(constructor.newInstance())));
        } finally {
            swapContextLoader(previous);
        }
    }

    private static Stream<Class<?>> supertypesOf(Class<?> type) {
        Stream<Class<?>> direct =
                Stream.concat(Stream.ofNullable(type.getSuperclass()), Arrays.stream(type.getInterfaces()));
        return Stream.concat(Stream.of(type), direct.flatMap(ExtensionProxy::supertypesOf));
    }

    /** Returns the class that implements an extension, whether or not it has a proxy. */
    public static Class<?> classOf(Object extension) {
        return targetOf(extension).getClass();
    }

    private static Object targetOf(Object extension) {
        return Proxy.isProxyClass(extension.getClass())
                        && Proxy.getInvocationHandler(extension) instanceof ExtensionProxy proxy
                ? proxy.target
                : extension;
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        if (method.getName().equals("equals")) {
            return arguments[0] != null && target.equals(targetOf(arguments[0]));
        }
        var previous = swapContextLoader(target.getClass().getClassLoader());
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        } finally {
            swapContextLoader(previous);
        }
    }

    /** Sets this thread's class loader, and returns the previous one. */
    static @Nullable ClassLoader swapContextLoader(@Nullable ClassLoader loader) {
        var previous = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(loader);
        return previous;
    }
}
