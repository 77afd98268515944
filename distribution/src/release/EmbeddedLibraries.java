/* SPDX-License-Identifier: Apache-2.0 */
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import java.util.jar.JarFile;

/** Adds the libraries that are embedded in the jars on the class path, such as Ratis' Netty, to the given CycloneDX file. */
public final class EmbeddedLibraries {
    public static void main(String[] arguments) throws IOException {
        var json = new ObjectMapper();
        var file = new File(arguments[0]);
        var bom = json.readTree(file);
        for (var entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
            var jar = new File(entry);
            if (jar.isFile()) {
                librariesIn(jar).forEach(library -> add(bom, library, jar.getName()));
            }
        }
        json.writerWithDefaultPrettyPrinter().writeValue(file, bom);
    }

    private static List<Properties> librariesIn(File file) throws IOException {
        var libraries = new ArrayList<Properties>();
        try (var jar = new JarFile(file)) {
            for (var entry : Collections.list(jar.entries())) {
                if (entry.getName().matches("META-INF/maven/.*/pom\\.properties")) {
                    var library = new Properties();
                    library.load(jar.getInputStream(entry));
                    libraries.add(library);
                }
            }
        }
        return libraries;
    }

    private static void add(JsonNode bom, Properties library, String host) {
        var group = library.getProperty("groupId");
        var name = library.getProperty("artifactId");
        var version = library.getProperty("version");
        var coordinates = "pkg:maven/" + group + "/" + name + "@" + version + "?";
        if (bom.findValuesAsText("purl").stream().noneMatch(known -> known.startsWith(coordinates))) {
            bom.withArrayProperty("components")
                    .addObject()
                    .put("type", "library")
                    .put("bom-ref", coordinates + "type=jar")
                    .put("group", group)
                    .put("name", name)
                    .put("version", version)
                    .put("description", "Embedded in " + host)
                    .put("purl", coordinates + "type=jar");
        }
    }
}
