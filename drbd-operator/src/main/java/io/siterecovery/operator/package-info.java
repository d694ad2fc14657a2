@NullMarked
package io.siterecovery.operator;

import org.jspecify.annotations.NullMarked;
