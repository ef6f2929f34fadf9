/** The commands {@code backup} and {@code restore}: options and output. The work is done in {@code akkord.sharding.backup}. */
@NullMarked
package akkord.sharding.cli.backup;

import org.jspecify.annotations.NullMarked;
