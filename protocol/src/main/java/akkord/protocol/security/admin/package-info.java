/** Changing users, ACLs and quotas, for all doors alike. Knows the controller's commands and the metadata, and no door. */
@NullMarked
package akkord.protocol.security.admin;

import org.jspecify.annotations.NullMarked;
