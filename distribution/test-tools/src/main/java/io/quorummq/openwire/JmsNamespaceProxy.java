/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.openwire;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Collections;
import java.util.Enumeration;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A dynamic proxy that adapts an object between {@code javax.jms} and {@code jakarta.jms}, which differ only in their
 * package names. Arguments and return values are adapted in the same way.
 */
public final class JmsNamespaceProxy implements InvocationHandler {
    private static final String JAVAX = "javax.jms.";
    private static final String JAKARTA = "jakarta.jms.";
    private static final String DELAY = "AMQ_SCHEDULED_DELAY";

    private final Object shown;
    private long delayMillis;

    private JmsNamespaceProxy(Object shown) {
        this.shown = shown;
    }

    /** Adapts an object to the other JMS API, or returns it unchanged if it belongs to neither. */
    public static Object of(Object object) {
        if (Proxy.isProxyClass(object.getClass())
                && Proxy.getInvocationHandler(object) instanceof JmsNamespaceProxy view) {
            return view.shown;
        }
        var interfaces = new LinkedHashSet<Class<?>>();
        collect(object.getClass(), interfaces);
        return interfaces.isEmpty()
                ? object
                : Proxy.newProxyInstance(
                        JmsNamespaceProxy.class.getClassLoader(),
                        interfaces.toArray(Class<?>[]::new),
                        new JmsNamespaceProxy(object));
    }

    private static void collect(@Nullable Class<?> type, Set<Class<?>> interfaces) {
        if (type == null) {
            return;
        }
        if (type.isInterface() && isJms(type)) {
            interfaces.add(counterpartType(type));
        }
        for (var parent : type.getInterfaces()) {
            collect(parent, interfaces);
        }
        collect(type.getSuperclass(), interfaces);
    }

    private static boolean isJms(Class<?> type) {
        return type.getName().startsWith(JAVAX) || type.getName().startsWith(JAKARTA);
    }

    private static Class<?> counterpartType(Class<?> type) {
        if (!isJms(type)) {
            return type;
        }
        var simple = type.getName().substring(type.getName().lastIndexOf('.') + 1);
        try {
            return Class.forName((type.getName().startsWith(JAVAX) ? JAKARTA : JAVAX) + simple);
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(
                    simple + " exists in only one of the two JMS APIs (javax.jms and jakarta.jms), so it cannot be "
                            + "adapted",
                    e);
        }
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
        var given = arguments == null ? new Object[0] : arguments;
        if (method.getName().equals("setDeliveryDelay")) {
            delayMillis = (Long) given[0];
            return null;
        }
        var inner = Arrays.stream(given).map(JmsNamespaceProxy::adaptNullable).toArray();
        try {
            if (method.getName().equals("send") && delayMillis > 0) {
                delay(inner);
            }
            if (method.getName().equals("onException")) {
                inner[0] = failure((Throwable) given[0]);
            }
            var result = counterpart(method).invoke(shown, inner);
            return result instanceof Enumeration<?> several && method.getReturnType() == Enumeration.class
                    ? Collections.enumeration(Collections.list(several).stream()
                            .map(JmsNamespaceProxy::adaptNullable)
                            .toList())
                    : adaptNullable(result);
        } catch (InvocationTargetException e) {
            throw failure(e.getTargetException());
        }
    }

    /** Sets the delay as a message property, because the library rejects {@code setDeliveryDelay}. */
    private void delay(Object[] arguments) throws ReflectiveOperationException {
        var kind = counterpartType(jakarta.jms.Message.class);
        for (var argument : arguments) {
            if (kind.isInstance(argument)) {
                kind.getMethod("setLongProperty", String.class, long.class).invoke(argument, DELAY, delayMillis);
            }
        }
    }

    private static Method counterpart(Method method) throws NoSuchMethodException {
        var types = Arrays.stream(method.getParameterTypes())
                .map(JmsNamespaceProxy::counterpartType)
                .toArray(Class<?>[]::new);
        return counterpartType(method.getDeclaringClass()).getMethod(method.getName(), types);
    }

    private static @Nullable Object adaptNullable(@Nullable Object object) {
        return object == null ? null : of(object);
    }

    /**
     * Converts an exception to its closest equivalent in the other JMS API. An exception from neither API is returned
     * unchanged.
     */
    private static Throwable failure(Throwable thrown) throws ReflectiveOperationException {
        Class<?> type = thrown.getClass();
        while (type != Object.class && !isJms(type)) {
            type = type.getSuperclass();
        }
        if (type == Object.class) {
            return thrown;
        }
        var failure =
                (Throwable) counterpartType(type).getConstructor(String.class).newInstance(thrown.getMessage());
        return failure.initCause(thrown);
    }
}
