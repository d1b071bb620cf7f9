/** Runs the same programs on Pekko's singleton and on ours. Start with SingletonContractIT. */
@NullMarked
package io.pekkoraft.singleton.contract;

import org.jspecify.annotations.NullMarked;
