/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** A value in a YAML or JSON document. A missing value is represented as empty. */
record Yaml(Object value) {
    static List<Yaml> documents(String text) {
        var documents = new ArrayList<Yaml>();
        new Load(LoadSettings.builder().build()).loadAllFromString(text).forEach(one -> documents.add(new Yaml(one)));
        return documents;
    }

    /** Returns the value at a dot-separated path. */
    Yaml at(String path) {
        var found = value;
        for (var name : path.split("\\.", -1)) {
            found = found instanceof Map<?, ?> map && map.containsKey(name) ? map.get(name) : "";
        }
        return new Yaml(found);
    }

    String text(String path) {
        return at(path).value.toString();
    }

    List<Yaml> list(String path) {
        return at(path).value instanceof List<?> list
                ? list.stream().map(Yaml::new).toList()
                : List.of();
    }

    /** Returns the list item that has the given {@code name}. */
    Optional<Yaml> named(String path, String name) {
        return list(path).stream()
                .filter(item -> item.text("name").equals(name))
                .findFirst();
    }
}
