/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.visibility.VisibilityTable;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.Map;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.jspecify.annotations.Nullable;

/**
 * A broker fault that accepts the receipt handle of an expired lease, and so deletes a message that another consumer
 * now holds.
 */
final class ExpiredHandleFault extends BrokerFault {
    private boolean installed;

    ExpiredHandleFault(FaultInstruction order, BrokerFaultContext scene) {
        super(order, scene);
    }

    @Override
    void act(GateQueue queue) throws Exception {
        if (installed || isDone()) {
            return;
        }
        installed = true;
        var field = field(VisibilityTable.class, "byHandle");
        synchronized (queue.table()) {
            var never = new RetainingHandleIndex();
            never.putAll(handles(field, queue));
            field.set(queue.table(), never);
        }
    }

    @SuppressWarnings("unchecked")
    private static Map<Long, Object> handles(Field field, GateQueue queue) throws IllegalAccessException {
        return (Map<Long, Object>) field.get(queue.table());
    }

    private static Field field(Class<?> type, String name) throws NoSuchFieldException {
        var field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    private boolean isUsed(Object entry) {
        try {
            if (field(entry.getClass(), "message").get(entry) instanceof MessageReference ref
                    && context().claim(ref.getMessageID())) {
                markInjected(ref.getMessage());
                return true;
            }
            return false;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * A replacement for the visibility table's index by receipt handle that also remembers expired handles. It is
     * guarded by the table's lock.
     */
    private final class RetainingHandleIndex extends HashMap<Long, Object> {
        private static final long serialVersionUID = 1L;

        private final transient Map<Long, Object> all = new HashMap<>();

        /** A delete looks its handle up more than once. */
        private transient @Nullable Object honoredHandle;

        @Override
        public @Nullable Object put(Long handle, Object entry) {
            all.put(handle, entry);
            return super.put(handle, entry);
        }

        @Override
        public @Nullable Object get(Object handle) {
            var valid = super.get(handle);
            if (valid != null || (isDone() && !handle.equals(honoredHandle))) {
                return valid;
            }
            var old = all.get(handle);
            if (old == null || !containsValue(old)) {
                return null;
            }
            if (honoredHandle == null && isUsed(old)) {
                honoredHandle = handle;
            }
            return handle.equals(honoredHandle) ? old : null;
        }
    }
}
