/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tls;

import static java.nio.charset.StandardCharsets.UTF_8;

import de.dentrassi.crypto.pem.AbstractPemKeyStore.Entry;
import de.dentrassi.crypto.pem.AbstractReadOnlyKeyStore;
import de.dentrassi.crypto.pem.PemKeyStoreProvider;
import de.dentrassi.crypto.pem.PemUtils;
import io.quorummq.core.file.TextFile;
import java.io.ByteArrayInputStream;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.charset.CharacterCodingException;
import java.security.Security;
import java.security.cert.CertificateException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.activemq.artemis.utils.PemConfigUtil;

/**
 * Makes the key store types PEM, PEMCA and PEMCFG read their files as a {@link TextFile}. The provider that Artemis
 * would install silently skips a key or certificate that follows a byte order mark.
 */
public final class PemKeyStores {
    private static final String CLASS_PATH = "classpath:";

    private PemKeyStores() {}

    /** Registers the types for the whole JVM, because Artemis looks them up by name. */
    static synchronized void install() {
        if (Security.getProvider("PEM") instanceof DecodingProvider) {
            return;
        }
        Security.removeProvider("PEM");
        Security.addProvider(new DecodingProvider());
    }

    /** Reads and closes a store of type PEMCFG. */
    static Properties settings(InputStream store) throws IOException {
        var settings = new Properties();
        settings.load(new StringReader(TextFile.read(store)));
        return settings;
    }

    /** Returns the locations of the keys and certificates in a store of type PEMCFG. */
    static List<String> sources(Properties settings) {
        return settings.stringPropertyNames().stream()
                .filter(name -> name.startsWith(PemConfigUtil.SOURCE_PREFIX))
                .map(name -> settings.getProperty(name).strip())
                .toList();
    }

    private static Map<String, Entry> entries(InputStream file, boolean isChain)
            throws IOException, CertificateException {
        var text = TextFile.read(file).replace("\uFEFF", ""); // Joined files have a mark each.
        return PemUtils.loadFrom(new ByteArrayInputStream(text.getBytes(UTF_8)), isChain);
    }

    private static final class DecodingProvider extends PemKeyStoreProvider {
        private static final long serialVersionUID = 1;

        DecodingProvider() {
            put("KeyStore.PEM", ChainStore.class.getName());
            put("KeyStore.PEMCA", BundleStore.class.getName());
            put("KeyStore.PEMCFG", SourcesStore.class.getName());
        }
    }

    /** The type PEM: a key and its certificate chain. */
    public static final class ChainStore extends AbstractReadOnlyKeyStore {
        @Override
        protected Map<String, Entry> load(InputStream file) throws IOException, CertificateException {
            return entries(file, true);
        }
    }

    /** The type PEMCA: independent certificates. */
    public static final class BundleStore extends AbstractReadOnlyKeyStore {
        @Override
        protected Map<String, Entry> load(InputStream file) throws IOException, CertificateException {
            return entries(file, false);
        }
    }

    /** The type PEMCFG: a properties file that names the files of a key and its certificate chain. */
    public static final class SourcesStore extends AbstractReadOnlyKeyStore {
        @Override
        protected Map<String, Entry> load(InputStream file) throws IOException, CertificateException {
            var settings = settings(file);
            var alias = settings.getProperty("alias", "pem");
            var merged = new HashMap<String, Entry>();
            for (var source : sources(settings)) {
                try {
                    entries(open(source), true).values().forEach(entry -> merged.merge(alias, entry, Entry::merge));
                } catch (CharacterCodingException e) {
                    throw new IOException(source + ": " + e.getMessage(), e);
                }
            }
            return merged;
        }

        private static InputStream open(String source) throws IOException {
            if (!source.startsWith(CLASS_PATH)) {
                return new FileInputStream(source.replaceFirst("^file://", ""));
            }
            var resource = Thread.currentThread()
                    .getContextClassLoader()
                    .getResourceAsStream(source.substring(CLASS_PATH.length()));
            if (resource == null) {
                throw new FileNotFoundException(source + " does not exist");
            }
            return resource;
        }
    }
}
