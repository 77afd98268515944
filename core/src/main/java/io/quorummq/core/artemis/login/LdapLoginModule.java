/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.login;

import io.quorummq.core.reflect.Proxies;
import javax.naming.CompositeName;
import javax.naming.NamingEnumeration;
import javax.naming.directory.DirContext;
import javax.naming.directory.SearchResult;
import org.apache.activemq.artemis.spi.core.security.jaas.LDAPLoginModule;

/**
 * Extends Artemis' {@code LDAPLoginModule} for users whose distinguished name has a slash or a quotation mark. JNDI takes
 * and returns composite names, in which these characters are escaped, whereas the module expects distinguished names.
 */
final class LdapLoginModule extends LDAPLoginModule {
    @Override
    protected void openContext() throws Exception {
        if (context == null) {
            super.openContext();
            context = withDistinguishedNames(context);
        }
    }

    private static DirContext withDistinguishedNames(DirContext directory) {
        return Proxies.of(DirContext.class, (self, method, arguments) -> {
            if (method.getName().equals("getAttributes") && arguments[0] instanceof String name) {
                arguments[0] = new CompositeName().add(name).toString();
            }
            var result = Proxies.forward(method, directory, arguments);
            return result instanceof NamingEnumeration<?> found ? withDistinguishedNames(found) : result;
        });
    }

    private static NamingEnumeration<?> withDistinguishedNames(NamingEnumeration<?> results) {
        return Proxies.of(NamingEnumeration.class, (self, method, arguments) -> {
            var result = Proxies.forward(method, results, arguments);
            if (result instanceof SearchResult entry
                    && entry.isRelative()
                    && !entry.getName().isEmpty()) {
                entry.setName(new CompositeName(entry.getName()).get(0));
            }
            return result;
        });
    }
}
