<?xml version="1.0" encoding="UTF-8"?>
<component-set>
  <components>
    <component>
      <!-- The compiler plugin looks for a tool of this name in the toolchain. -->
      <role>org.codehaus.plexus.compiler.Compiler</role>
      <role-hint>java</role-hint>
      <implementation>dev.starling.javac.SharedJavac</implementation>
    </component>
  </components>
</component-set>
