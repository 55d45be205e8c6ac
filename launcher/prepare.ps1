# Finds Java for the launchers of Windows, and builds a checkout whose sources have changed. It prints the path of the java program,
# or nothing after a failure. It works with Windows PowerShell 5.1.
$ErrorActionPreference = 'Stop'
$JavaVersionMin = 25
$root = Split-Path -Parent $PSScriptRoot
$checkout = [IO.File]::Exists("$root/pom.xml")
$app = "$root/apps/target/starling"
$onWindows = [IO.Path]::DirectorySeparatorChar -eq '\'
$exe = if ($onWindows) { '.exe' } else { '' }

function Write-Report([string] $Text) { [Console]::Error.WriteLine("starling: $Text") }

function Find-OnPath([string] $Name) {
    Get-Command $Name -CommandType Application -All -ErrorAction Ignore | ForEach-Object { $_.Path }
}

# The file "release" gives the version without starting a JVM. Only a checkout needs the compiler.
function Test-Jdk([string] $Folder) {
    $program = if ($checkout) { 'javac' } else { 'java' }
    [IO.File]::Exists("$Folder/bin/$program$exe") -and [IO.File]::Exists("$Folder/release") -and
        [IO.File]::ReadAllText("$Folder/release") -match '(?m)^JAVA_VERSION="(\d+)' -and [int] $Matches[1] -ge $JavaVersionMin
}

function Get-JdkCandidates {
    "$env:JAVA_HOME".Trim('" ')
    Find-OnPath "java$exe" | Split-Path -Parent | Split-Path -Parent
    "$env:ProgramFiles/*/*jdk*", "$env:ProgramFiles/*/*jre*", "$env:ProgramFiles/Zulu/*", "$HOME/.jdks/*" |
        ForEach-Object { Get-Item $_ -ErrorAction Ignore } | ForEach-Object { $_.FullName }
}

function Find-Jdk {
    $found = Get-JdkCandidates | Where-Object { $_ -and (Test-Jdk $_) } | Select-Object -First 1
    if ($found) { return $found }
    throw "Starling needs a JDK $JavaVersionMin or newer, and none was found (JAVA_HOME is '$env:JAVA_HOME'). Install one from " +
        "https://adoptium.net/temurin/releases/?version=$JavaVersionMin and set JAVA_HOME to its folder."
}

# This is build_is_stale of layout.sh. A missing file has a time in the year 1601.
function Test-Stale {
    $built = [IO.File]::GetLastWriteTimeUtc("$app/built")
    $modules = @($root, "$root/core", "$root/host", "$root/apps", "$root/dist/library") + @('protocols', 'worlds', 'features', 'testing', 'cli', 'study', 'launcher' |
        Where-Object { [IO.Directory]::Exists("$root/$_") } | ForEach-Object { [IO.Directory]::GetDirectories("$root/$_") })
    foreach ($module in $modules) {
        foreach ($source in "$module/pom.xml", "$module/src/main") {
            if ([IO.File]::GetLastWriteTimeUtc($source) -gt $built) { return $true }
            if (-not [IO.Directory]::Exists($source)) { continue }
            foreach ($entry in ([IO.DirectoryInfo] $source).GetFileSystemInfos('*', [IO.SearchOption]::AllDirectories)) {
                if ($entry.LastWriteTimeUtc -gt $built) { return $true }
            }
        }
    }
    $false
}

function Find-Maven {
    $name = if ($onWindows) { 'mvn.cmd' } else { 'mvn' }
    $candidates = @($env:MAVEN_HOME, $env:M2_HOME | Where-Object { $_ } | ForEach-Object { Join-Path $_ "bin/$name" }) + @(Find-OnPath $name)
    foreach ($candidate in $candidates) {
        if ([IO.File]::Exists($candidate)) { return $candidate }
    }
    throw 'the program must be built first, but Maven (mvn) was not found. Install Maven 3.8 or newer from ' +
        'https://maven.apache.org/download.cgi. Then add its bin folder to the PATH, or set MAVEN_HOME.'
}

function Lock-Build {
    $null = [IO.Directory]::CreateDirectory($app)
    for ($attempt = 0; ; $attempt++) {
        try {
            return [IO.File]::Open("$app/lock", 'OpenOrCreate', 'Write', 'None')
        } catch [IO.IOException] {
            if (-not [IO.File]::Exists("$app/lock")) { throw }
            if ($attempt -eq 0) { Write-Report 'waiting for the build that another command has started' }
            Start-Sleep -Milliseconds 200
        }
    }
}

# Maven's launcher is a batch file, so it gets no path as an argument.
function Invoke-Maven([string] $Maven, [string] $Jdk) {
    $log = [IO.Path]::GetFullPath("$root/apps/target/starling-build.log")
    $callerJdk, $callerOptions = $env:JAVA_HOME, $env:MAVEN_OPTS
    $ErrorActionPreference = 'Continue'
    $modules = 0
    Write-Report 'building; this happens on first use and after the sources change'
    Push-Location -LiteralPath $root
    try {
        $env:JAVA_HOME = $Jdk
        $env:MAVEN_OPTS = "-Dorg.slf4j.simpleLogger.log.org.apache.maven.cli.event.ExecutionEventLogger=info $callerOptions"
        $lines = @($null | & $Maven -B -pl apps -am '-Dstarling.testCompile.skip=true' package 2>&1 | ForEach-Object {
            if ("$_" -match 'Building (Starling.*) \d\S* +\[\d+/(\d+)\]') { Write-Report "module $((++$modules)) of $($Matches[2]): $($Matches[1])" }
            "$_"
        })
    } finally {
        $env:JAVA_HOME, $env:MAVEN_OPTS = $callerJdk, $callerOptions
        Pop-Location
    }
    [IO.File]::WriteAllLines($log, [string[]] $lines)
    if ($LASTEXITCODE -eq 0 -and [IO.File]::Exists("$app/built")) { return }
    $lines -match 'ERROR' | Select-Object -First 12 | ForEach-Object { [Console]::Error.WriteLine($_) }
    throw "the build failed. Fix the errors above, and end the commands that still use this checkout's jars. The whole log is in $log"
}

try {
    $jdk = Find-Jdk
    if (-not $checkout) {
        if (-not [IO.Directory]::Exists("$root/lib")) { throw "the folder $root has no lib. Install Starling again." }
    } elseif ($env:STARLING_NO_BUILD) {
        if (-not [IO.File]::Exists("$app/built")) { throw 'the program is not built, and STARLING_NO_BUILD forbids building it. Unset it.' }
    } elseif (Test-Stale) {
        $maven = Find-Maven
        $lock = Lock-Build
        # Another command may have finished the build while this one waited.
        try { if (Test-Stale) { Invoke-Maven $maven $jdk } } finally { $lock.Dispose() }
    }
    Join-Path $jdk "bin/java$exe"
} catch {
    Write-Report $_.Exception.Message
    exit 1
}
