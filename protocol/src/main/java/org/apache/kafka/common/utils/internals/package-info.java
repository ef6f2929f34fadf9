/** Holds the replacements for two collection classes of kafka-clients, whose comments give the reason. Nothing else belongs here. */
@NullMarked
package org.apache.kafka.common.utils.internals;

import org.jspecify.annotations.NullMarked;
