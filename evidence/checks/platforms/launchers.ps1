# Checks starling.ps1, and on Windows also starling.cmd, in a checkout with stand-ins for Maven and the program. It needs JAVA_HOME.
$ErrorActionPreference = 'Stop'
$onWindows = [IO.Path]::DirectorySeparatorChar -eq '\'
$source = "$PSScriptRoot/../../.."
$box = Join-Path ([IO.Path]::GetTempPath()) "starling (a b) $PID"
$failures = 0

function Assert-Equal([string] $Name, [string] $Expected, $Actual) {
    if ($Expected -ceq "$Actual") { return "pass  $Name" }
    "FAIL  ${Name}: expected '$Expected', but got '$Actual'"
    $script:failures++
}

function Set-Maven([int] $ExitCode) {
    [IO.File]::WriteAllText("$box/maven/bin/mvn.cmd", "@echo x>>builds`r`n@if $ExitCode==0 echo x>apps\target\starling\built`r`n@exit /b $ExitCode")
    [IO.File]::WriteAllText("$box/maven/bin/mvn", "#!/bin/sh`necho x >>builds`n[ $ExitCode = 0 ] && touch apps/target/starling/built")
    if (-not $onWindows) { chmod +x "$box/maven/bin/mvn" }
}

$null = New-Item -ItemType Directory "$box/launcher", "$box/maven/bin", "$box/apps/target/starling/lib", "$box/host/src/main/java"
Push-Location $box
try {
    Copy-Item "$source/starling", "$source/starling.ps1", "$source/starling.cmd" .
    Copy-Item -Recurse "$source/launcher/jvm", "$source/launcher/prepare.ps1" launcher
    if (-not $onWindows) { Remove-Item starling }
    Set-Content pom.xml, host/src/main/java/A.java ''
    & "$env:JAVA_HOME/bin/javac" -d classes "$PSScriptRoot/Starling.java"
    & "$env:JAVA_HOME/bin/jar" --create --file apps/target/starling/lib/program.jar -C classes .
    $env:MAVEN_HOME, $env:STARLING_NO_BUILD = "$box/maven", $null
    Set-Maven 0

    $link = 'magnet:?xt=urn:btih:c12f&dn=holiday&tr=udp%3A%2F%2Fx'
    Assert-Equal 'a magnet link stays whole' "[get][$link]" (./starling get $link)
    Assert-Equal "the exit code is the program's" 7 $LASTEXITCODE
    foreach ($text in 'a|b>c<d^e!f;g', '%PATH%', '$(exit)`n', 'say "hi" &', '"', 'C:\a b\', 'a\"b', '@pom.xml', "it's", '*', '') {
        Assert-Equal "<$text> stays text" "[$text][end]" (./starling $text end)
    }
    Assert-Equal 'there can be no argument' '' (./starling)
    Assert-Equal 'numbers stay as typed' '[30d][5s][007][1.50][1kb][0x10][-n][1]' (./starling 30d 5s 007 1.50 1kb 0x10 -n 1)
    Assert-Equal 'a list stays one word' '[--allow][ann,ben][1s,02]' (./starling --allow ann,ben 1s,02)
    $files = 'a', 'b'
    Assert-Equal 'an array becomes several words' '[send][a][b]' (./starling send $files)
    Assert-Equal 'the end of the options is kept' '[send][--][--json][a,b]' (./starling send -- --json a,b)
    $path = './starling.ps1'
    Assert-Equal 'also for the second command of a pipeline, named by a variable' '[a,b][--][-x]' (./starling c | & $path a,b -- -x)
    Assert-Equal 'splatting works' '[a][b][5s]' (./starling @files 5s)
    Assert-Equal 'what cannot be restored is refused' ' 2' "$(./starling @files -- x) $LASTEXITCODE"
    Assert-Equal 'binary input is refused' ' 2' "$("a`0b" | ./starling read) $LASTEXITCODE"
    Assert-Equal 'piped text arrives' '[read]hello' ('hello' | ./starling read)
    if ($onWindows) {
        Assert-Equal 'a link stays whole through starling.cmd' "[$link&echo.ran]" (./starling.cmd "$link&echo.ran")
        Assert-Equal 'starling.cmd passes the exit code on' 7 $LASTEXITCODE
        $env:QUOTED_LINK = "`"$link`""
        Assert-Equal 'a quoted link stays whole in cmd.exe' "[$link]" (cmd.exe /c .\starling %QUOTED_LINK%)
    }

    Assert-Equal 'unchanged sources are built once' 1 @(Get-Content builds).Count
    Set-Content host/src/main/java/A.java 'changed'
    Set-Maven 1
    Assert-Equal 'an outdated build does not run after a failure' ' 1' "$(./starling a) $LASTEXITCODE"
    Set-Maven 0
    Assert-Equal 'a changed source is built' '[a] 3' "$(./starling a) $(@(Get-Content builds).Count)"
    Remove-Item host/src/main/java/A.java
    Assert-Equal 'so is a removed one' '[a] 4' "$(./starling a) $(@(Get-Content builds).Count)"

    Remove-Item pom.xml
    Move-Item apps/target/starling/lib lib
    Assert-Equal 'an installed copy runs' '[a]' (./starling a)
    if ($onWindows) { Assert-Equal 'an installed copy runs through starling.cmd' '[a]' (./starling.cmd a) }
} finally {
    Pop-Location
    Remove-Item -Recurse -Force $box
}
exit $failures
