/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.option;

import picocli.CommandLine;

/** Converts an option value to a positive integer. */
public final class PositiveIntConverter implements CommandLine.ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
        if (!text.matches("0*[1-9][0-9]{0,8}")) {
            throw new CommandLine.TypeConversionException("'" + text + "', allowed: 1 to 999999999");
        }
        return Integer.valueOf(text);
    }
}
