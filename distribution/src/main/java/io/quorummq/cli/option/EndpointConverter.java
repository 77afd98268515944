/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.option;

import java.net.URI;
import java.net.URISyntaxException;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses the URL of a node, whose scheme defaults to {@code http} as it does for curl. */
public final class EndpointConverter implements ITypeConverter<URI> {
    @Override
    public URI convert(String text) {
        try {
            return new URI(text.contains("://") ? text : "http://" + text);
        } catch (URISyntaxException e) {
            throw new TypeConversionException("'" + text + "'; allowed: [http://]HOST[:PORT] or https://HOST[:PORT]");
        }
    }
}
