/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.reflect;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.ConfigurationException;
import java.lang.invoke.VarHandle;
import org.junit.jupiter.api.Test;

final class PrivateFieldTest {
    @Test
    void fieldThatLibraryLacksIsNamedInOneLine() {
        assertThatThrownBy(() -> PrivateField.resolveAll(Renamed.class))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(Library.class.getName() + " has no field total;");
        assertThatThrownBy(() -> PrivateField.resolveAll(Retyped.class))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(Library.class.getName() + " has no field count;");
    }

    private record Library(int count) {}

    static final class Renamed {
        static final PrivateField TOTAL = PrivateField.named(Library.class, "total");
    }

    static final class Retyped {
        static final VarHandle COUNT = PrivateField.handle(Library.class, "count", long.class);
    }
}
