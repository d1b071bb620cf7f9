package io.pekkoraft.testkit.purity;

import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.List;

/**
 * One call of a method.
 *
 * @param operands the receiver, if there is one, and the arguments
 */
record Call(Site site, Class<?> owner, String name, MethodTypeDesc type, List<Value> operands) {
  boolean hasReceiver() {
    return operands.size() > type.parameterCount();
  }

  Value receiver() {
    return hasReceiver() ? operands.getFirst() : Value.NOTHING;
  }

  List<Value> arguments() {
    return operands.subList(hasReceiver() ? 1 : 0, operands.size());
  }

  boolean isConstructor() {
    return name.equals(ConstantDescs.INIT_NAME);
  }

  /** Returns a text such as {@code java.lang.Math.abs(int)}. */
  String signature() {
    return owner.getName() + "." + name + parameters();
  }

  private String parameters() {
    String text = type.displayDescriptor();
    return text.substring(0, text.indexOf(')') + 1);
  }

  Impurity impurity(Impurity.Kind kind) {
    String method =
        isConstructor() ? "new " + owner.getSimpleName() : owner.getSimpleName() + "." + name;
    String place = site.run().method.place(site.at());
    return new Impurity(
        kind, method + (type.parameterCount() == 0 ? "()" : "(...)") + " at " + place);
  }
}
