# Site Recovery test guest: one boot sector that writes numbered sectors and reports them on the
# first serial port. GuestLog describes the lines.
#
# Write number n goes to slot n mod 1024 of a ring that starts at 1 MiB. A slot is 4 KiB, which is
# the unit in which DRBD tracks changes. The BIOS negotiates no write cache, so QEMU flushes each
# write before it acknowledges it.
#
# The comment at the start of a line holds the bytes that the line assembles to, and BootSector
# reads only those. TestGuestIT compares them with the output of:
#   as --32 guest.s -o guest.o && ld -m elf_i386 -Ttext 0x7c00 --oformat binary guest.o -o guest.img
        .code16
        .globl _start
        .set SLOTS, 1024
        .set RING, 2048                 # first sector of the ring
        .set NUMBERS, 0x1000            # the number in each slot, as found at the start
        .set BUFFER, 0x8000
        .set PM1_STATUS, 0x600          # ACPI ports of QEMU's q35 and pc machines
        .set PM1_ENABLE, 0x602
        .set PM1_CONTROL, 0x604
        .set POWER_BUTTON, 0x100
_start:
/* 31c0             */  xor %ax, %ax
/* 8ed8             */  mov %ax, %ds
/* 8ec0             */  mov %ax, %es
/* 8ed0             */  mov %ax, %ss
/* bc007c           */  mov $0x7c00, %sp
/* fc               */  cld
/* fb               */  sti
/* 88167d7d         */  mov %dl, drive
/* ba0206           */  mov $PM1_ENABLE, %dx
/* b80001           */  mov $POWER_BUTTON, %ax
/* ef               */  out %ax, %dx
/* be2d7d           */  mov $banner, %si
/* e80901           */  call text

# Reads the ring, eight slots at a time. From here on, %ebp is the highest number on the disk.
/* 6631ed           */  xor %ebp, %ebp
/* bf0010           */  mov $NUMBERS, %di
read:
/* b80042           */  mov $0x4200, %ax
/* b94000           */  mov $64, %cx
/* e8b000           */  call disk
/* be717d           */  mov $unreadable, %si
/* 0f829900         */  jc last
/* be0080           */  mov $BUFFER, %si
slot:
/* 668b04           */  mov (%si), %eax
/* 66ab             */  stosl
/* 6639e8           */  cmp %ebp, %eax
/* 660f47e8         */  cmova %eax, %ebp
/* 81c60010         */  add $4096, %si
/* 73ee             */  jnc slot
/* 8306867d40       */  addw $64, sector
/* 81ff0020         */  cmp $NUMBERS + 4 * SLOTS, %di
/* 72d0             */  jb read

# Counts in %edi the numbers below the highest that should still be in the ring, and are not.
/* 6631ff           */  xor %edi, %edi
/* 6689e8           */  mov %ebp, %eax
/* b90004           */  mov $SLOTS, %cx
check:
/* 6685c0           */  test %eax, %eax
/* 7415             */  jz found
/* 89c3             */  mov %ax, %bx
/* 81e3ff03         */  and $SLOTS - 1, %bx
/* c1e302           */  shl $2, %bx
/* 663b870010       */  cmp NUMBERS(%bx), %eax
/* 7401             */  je present
/* 47               */  inc %di
present:
/* 6648             */  dec %eax
/* e2e6             */  loop check
found:
/* be487d           */  mov $found_text, %si
/* 6689e8           */  mov %ebp, %eax
/* e87600           */  call field
/* be4f7d           */  mov $missing, %si
/* 6689f8           */  mov %edi, %eax
/* e86600           */  call line

# A number whose write failed is written again, so that an error leaves no hole.
write:
/* 67668d7d01       */  lea 1(%ebp), %edi
/* 66893e0080       */  mov %edi, BUFFER
/* 89f8             */  mov %di, %ax
/* 25ff03           */  and $SLOTS - 1, %ax
/* c1e003           */  shl $3, %ax
/* 050008           */  add $RING, %ax
/* a3867d           */  mov %ax, sector
/* b80043           */  mov $0x4300, %ax
/* b90100           */  mov $1, %cx
/* e83300           */  call disk
/* be607d           */  mov $failed, %si
/* 7206             */  jc report
/* 6689fd           */  mov %edi, %ebp
/* be597d           */  mov $wrote, %si
report:
/* 6689f8           */  mov %edi, %eax
/* e83400           */  call line
/* b91200           */  mov $18, %cx                    # timer ticks in a second
tick:
/* f4               */  hlt
/* ba0006           */  mov $PM1_STATUS, %dx
/* ed               */  in %dx, %ax
/* a90001           */  test $POWER_BUTTON, %ax
/* e1f6             */  loopz tick
/* 74bf             */  jz write
/* be687d           */  mov $stopped, %si
last:
/* 6689e8           */  mov %ebp, %eax
/* e81c00           */  call line
/* ba0406           */  mov $PM1_CONTROL, %dx
/* b80020           */  mov $0x2000, %ax                # enter S5
/* ef               */  out %ax, %dx
off:
/* f4               */  hlt
/* ebfd             */  jmp off

# Reads or writes (%ax) %cx sectors. Sets the carry flag on an error.
disk:
/* 6660             */  pushal
/* 890e807d         */  mov %cx, count
/* 8a167d7d         */  mov drive, %dl
/* be7e7d           */  mov $packet, %si
/* cd13             */  int $0x13
/* 6661             */  popal
/* c3               */  ret

# Prints the text at %si and the number in %eax. "line" also ends the line.
line:
/* e80400           */  call field
/* b00a             */  mov $10, %al
/* eb1f             */  jmp put
field:
/* 6650             */  push %eax
/* e82c00           */  call text
/* 6658             */  pop %eax
/* 66bb0a000000     */  mov $10, %ebx
decimal:
/* 6631d2           */  xor %edx, %edx
/* 66f7f3           */  div %ebx
/* 52               */  push %dx
/* 6685c0           */  test %eax, %eax
/* 7403             */  jz digit
/* e8f1ff           */  call decimal
digit:
/* 58               */  pop %ax
/* 0430             */  add $48, %al
put:
/* 50               */  push %ax
/* bafd03           */  mov $0x3fd, %dx                 # wait until the serial port takes another byte
busy:
/* ec               */  in %dx, %al
/* a820             */  test $0x20, %al
/* 74fb             */  jz busy
/* 58               */  pop %ax
/* baf803           */  mov $0x3f8, %dx
/* ee               */  out %al, %dx
/* c3               */  ret
more:
/* e8eeff           */  call put
text:
/* ac               */  lodsb
/* 84c0             */  test %al, %al
/* 75f8             */  jnz more
/* c3               */  ret

banner:
/* 0a5369746520     */  .ascii "\nSite "
/* 5265636f76657279 */  .ascii "Recovery"
/* 207465737420     */  .ascii " test "
/* 67756573740a00   */  .asciz "guest\n"
found_text:
/* 666f756e642000   */  .asciz "found "
missing:
/* 206d697373696e67 */  .ascii " missing"
/* 2000             */  .asciz " "
wrote:
/* 77726f74652000   */  .asciz "wrote "
failed:
/* 6661696c65642000 */  .asciz "failed "
stopped:
/* 73746f70706564   */  .ascii "stopped"
/* 2000             */  .asciz " "
unreadable:
/* 756e72656164     */  .ascii "unread"
/* 61626c652000     */  .asciz "able "
drive:
/* 00               */  .byte 0
packet:
/* 1000             */  .word 16
count:
/* 000000800000     */  .word 0, BUFFER, 0
sector:
/* 0008000000000000 */  .quad RING
