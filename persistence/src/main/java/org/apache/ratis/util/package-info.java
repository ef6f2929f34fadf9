/** Holds one replacement for a Ratis class, whose comment gives the reason. Nothing else belongs here. */
package org.apache.ratis.util;
