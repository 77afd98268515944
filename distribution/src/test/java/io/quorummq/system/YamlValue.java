/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** A value in a YAML or JSON document. A missing value is represented as empty. */
record YamlValue(Object value) {
    static List<YamlValue> documents(String text) {
        var documents = new ArrayList<YamlValue>();
        new Load(LoadSettings.builder().build())
                .loadAllFromString(text)
                .forEach(one -> documents.add(new YamlValue(one)));
        return documents;
    }

    /** Returns the value at a dot-separated path. */
    YamlValue at(String path) {
        var found = value;
        for (var name : path.split("\\.", -1)) {
            found = found instanceof Map<?, ?> map && map.containsKey(name) ? map.get(name) : "";
        }
        return new YamlValue(found);
    }

    String text(String path) {
        return at(path).value.toString();
    }

    List<YamlValue> list(String path) {
        return at(path).value instanceof List<?> list
                ? list.stream().map(YamlValue::new).toList()
                : List.of();
    }

    Map<?, ?> map(String path) {
        return at(path).value instanceof Map<?, ?> map ? map : Map.of();
    }

    /** Returns the list item that has the given {@code name}. */
    Optional<YamlValue> named(String path, String name) {
        return list(path).stream()
                .filter(item -> item.text("name").equals(name))
                .findFirst();
    }
}
