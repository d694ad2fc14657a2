# Gives a Windows guest the address of the site where it runs. Run it at every boot, as a scheduled task of SYSTEM.
# It reads the ConfigMap CD-ROM with the volume label siteaddr. See docs/guides/guest-addresses.md.
$ErrorActionPreference = 'Stop'

$drive = (Get-Volume -FileSystemLabel siteaddr).DriveLetter
function Read-Key($name) { (Get-Content -Raw "${drive}:\$name").Trim() }
$mac = (Read-Key mac) -replace ':', '-'
$address, $prefix = (Read-Key address) -split '/'
$gateway = Read-Key gateway

$adapter = Get-NetAdapter | Where-Object MacAddress -eq $mac
if (-not $adapter) { throw "No interface has the MAC address $mac" }
$index = $adapter.ifIndex

Set-NetIPInterface -InterfaceIndex $index -AddressFamily IPv4 -Dhcp Disabled
Get-NetRoute -InterfaceIndex $index -DestinationPrefix 0.0.0.0/0 -ErrorAction SilentlyContinue | Remove-NetRoute -Confirm:$false
Get-NetIPAddress -InterfaceIndex $index -AddressFamily IPv4 -ErrorAction SilentlyContinue | Remove-NetIPAddress -Confirm:$false
New-NetIPAddress -InterfaceIndex $index -IPAddress $address -PrefixLength $prefix -DefaultGateway $gateway
