/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PluginPropertiesTest {
    @Test
    void blankPropertiesAreTreatedAsUnset() {
        var read = new PluginProperties(getClass(), Map.of("text", " ", "number", "", "flag", " ", "list", " , "));

        assertThat(read.text("text")).isEmpty();
        assertThat(read.integer("number", 7, 1, 9)).isEqualTo(7);
        assertThat(read.seconds("number", Duration.ofMinutes(1), 1, 9)).isEqualTo(Duration.ofMinutes(1));
        assertThat(read.isTrue("flag", true)).isTrue();
        assertThat(read.list("list")).isEmpty();
        read.rejectUnknownKeys();
    }

    @Test
    void rangeBoundsAreInclusive() {
        var read = new PluginProperties(getClass(), Map.of("least", " 1 ", "most", "9", "less", "0", "more", "10"));

        assertThat(read.number("least", 5, 1, 9)).isEqualTo(1);
        assertThat(read.number("most", 5, 1, 9)).isEqualTo(9);
        assertThatThrownBy(() -> read.number("less", 5, 1, 9))
                .isInstanceOf(ConfigurationException.class)
                .hasMessage("property 'less' of " + getClass().getName() + " is '0'; allowed: 1 to 9");
        assertThatThrownBy(() -> read.number("more", 5, 1, 9)).isInstanceOf(ConfigurationException.class);
    }

    @Test
    void rejectsUnknownProperty() {
        var read = new PluginProperties(getClass(), Map.of("prot", "1"));
        read.integer("port", 1, 1, 9);

        assertThatThrownBy(read::rejectUnknownKeys)
                .isInstanceOf(ConfigurationException.class)
                .hasMessage("unknown property 'prot' of " + getClass().getName() + "; allowed: [port]");
    }
}
